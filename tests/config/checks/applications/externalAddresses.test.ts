import { validate } from "../../../../platform/settings/validate";
import { features } from "../../../../platform/features";
import { settingsInput } from "../../../support/settings";

const wiki = { name: "wiki", workloads: "external", site: "home", port: 3000, ports: [2222] };
const login = { provider: { issuer: "https://sso.example.net/realms/main" } };

/** The fixes for an application that connects to the entry without pods. */
function fixesOf(caller: object, target: object = {}): readonly string[] {
  const bot = { name: "bot", image: "ghcr.io/me/bot:1.0.0", site: "home", ...caller };
  const input = settingsInput({ login, apps: [bot, { ...wiki, ...target }] });
  const { problems, warnings } = validate(input, features);
  return [...problems, ...warnings].flatMap(({ path, fix }) =>
    path.startsWith("apps[0]") ? fix : [],
  );
}

const proxied = { hostname: "wiki.example.org", login: "proxy" };

it.each([
  ["http://wiki", {}, "use hybrid-http.wiki "],
  ["http://hybrid-http.wiki:3000", {}, "use hybrid-http.wiki without :3000"],
  ["ssh://wiki:2222", {}, "use hybrid-http.wiki "],
  ["ssh://wiki:2222", proxied, "use hybrid-upstream.wiki "],
])("replaces %s by a Service that an entry without pods has", (URL, target, fix) => {
  expect(fixesOf({ env: { URL }, calls: ["wiki"] }, target)).toEqual([
    expect.stringContaining(fix),
  ]);
});

it.each(["http://hybrid-http.wiki", "http://wiki.wiki:3000"])(
  "asks only for 'calls' to reach %s",
  (URL) => {
    expect(fixesOf({ env: { URL } })).toEqual([expect.stringContaining("add wiki to 'calls'")]);
    expect(fixesOf({ env: { URL }, calls: ["wiki"] })).toEqual([]);
  },
);

it("names its Service in place of a host name of the LAN", () => {
  const hostname = "wiki.example.org";
  expect(fixesOf({ egress: [hostname] }, { hostname, access: "home" })).toEqual([
    expect.stringContaining("http://hybrid-http.wiki"),
  ]);
});
