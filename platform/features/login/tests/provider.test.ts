import { declareInCode } from "../../../apps/components/fromTypeScript";
import { objectsAt, textAt } from "../../../../base/json";
import { storedSecretKeys } from "../../../apps/model/storedSecrets";
import { packViolations } from "../../../../tests/features/packViolations";
import { recordStack } from "../../../../tests/support/featureExamples";
import type { Request } from "../../../../tests/support/recordProgram";
import { proxyPort } from "../proxy";
import { namespace } from "../requests";
import {
  features,
  keycloak,
  objectsIn,
  planOf,
  problemsOf,
  sectionsWith,
  settingsWith,
  wiki,
} from "./stacks";

const withIssuer = (issuer: string) => ({ login: { provider: { issuer } } });

describe("the issuer of another provider", () => {
  it.each([
    ["http://sso.example.net/realms/main", "expected an https:// URL"],
    ["https://localhost/realms/main", "it is local to each machine"],
    ["https://keycloak.sso.svc.cluster.local/realms/main", "only pods can use it"],
    ["https://192.168.1.9/realms/main", "they run on a VPS"],
    ["https://sso.lan/realms/main", "they run on a VPS"],
    ["https://sso.example.net/realms/main/", "issuer https://sso.example.net/realms/main"],
    [
      "https://id.example.net/application/o/wiki/.well-known/openid-configuration",
      "'https://id.example.net/application/o/{client}/'",
    ],
    ["https://id.example.net", "login.provider.endpoints: is missing"],
  ])("rejects %s", (issuer, message) => {
    expect(problemsOf(withIssuer(issuer))).toContain(message);
  });

  it("may be in the LAN if the API servers are", () => {
    expect(problemsOf(withIssuer("https://192.168.1.9/realms/main"), "home")).toBe("");
  });

  it("reaches other features with their client id; without a section they have no login", () => {
    const summaryWith = (more: object) =>
      planOf(settingsWith({ board: {}, ...more }), "board").summary;
    expect(summaryWith(withIssuer("https://id.example.net/application/o/{client}/"))).toEqual([
      "https://id.example.net/application/o/board/",
    ]);
    expect(summaryWith({})).toEqual(["no login"]);
  });
});

describe("the key login", () => {
  it.each([
    [{ login: "saml" }, "apps[0].login: expected 'oidc', 'proxy', false, or a map"],
    [{ login: { mode: "proxy", group: ["a"] } }, 'did you mean "groups"'],
    [{ login: { mode: "proxy", open: ["/a/../b"] } }, "login.open[0]: expected a path"],
    [{ login: { mode: "proxy", open: ["/*"] } }, "login.open[0]: expected a path"],
    [{ login: { mode: "oidc", open: ["/a"] } }, "login.open: has no effect with 'mode: oidc'"],
    [{ login: "oidc", hostname: undefined }, "apps[0].hostname: is missing"],
    [{ login: "proxy", port: proxyPort }, "apps[0].port: expected another port"],
    [{ login: "proxy", routes: { "/a": 81 } }, "apps[0].routes"],
  ])("rejects %j", (keys, message) => {
    expect(problemsOf({ login: keycloak, apps: [{ ...wiki, ...keys }] })).toContain(message);
  });

  it("names each published port beside the proxy once, and no other", () => {
    const ports = [
      { port: 22000, publish: true },
      { port: 22000, protocol: "udp", publish: true },
      { port: 9000 },
    ];
    const apps = [{ ...wiki, login: "proxy", ports }];
    const { summary = [] } = planOf(settingsWith({ login: keycloak, apps }));
    expect(summary.filter((line) => line.startsWith("wiki:"))).toEqual([
      "wiki: port 22000 is open to the internet without the login",
    ]);
  });

  it("asks for the section, unless it is false", () => {
    expect(problemsOf({ apps: [{ ...wiki, login: "OIDC" }] })).toMatch(
      /^login.hostname: is missing.*because of hybrid:apps\[0].login/,
    );
    expect(settingsWith({ apps: [{ ...wiki, login: false }] }).features).toBeUndefined();
  });

  it("is refused in TypeScript, where it would protect nothing", () => {
    const app = { ...wiki, site: "home", login: "proxy" } as const;
    expect(() => declareInCode(app, settingsWith({ login: keycloak }))).toThrow(
      "login: works only in hybrid:apps",
    );
  });
});

describe("a stack with another provider", () => {
  const open = ["/health.json", "/api/*"];
  const apps = [
    { ...wiki, egress: "none", login: { mode: "oidc", redirects: ["/cb", "app.wiki:/cb"] } },
    {
      ...wiki,
      name: "tv",
      hostname: "tv.example.org",
      login: { mode: "proxy", groups: ["a$b"], open },
    },
  ];
  const more = { login: keycloak, board: {}, apps };
  const settings = settingsWith(more);
  const keys = storedSecretKeys(settings);
  let requests: readonly Request[];
  beforeAll(async () => {
    const stored = Object.fromEntries(keys.map((key) => [`apps:${key}`, `stored ${key}\n`]));
    ({ requests } = await recordStack(sectionsWith(more), features, undefined, stored));
  });
  const containersOf = (name: string) =>
    objectsAt(objectsIn(requests, name, "Deployment")[0], "spec", "template", "spec", "containers");

  it("lists each client with its redirect URIs and the command for its secret", () => {
    expect(planOf(settings).summary?.join("\n")).toContain(
      "app-wiki: secret: hybrid secret set apps:login-app-wiki\n    redirect URIs: https://wiki.example.org/cb app.wiki:/cb",
    );
  });

  it("is rejected without the secrets of its clients", async () => {
    await expect(recordStack(sectionsWith(more), features)).rejects.toThrow(
      "hybrid secret set apps:login-app-tv",
    );
  });

  it.each([
    ["wiki", "app-wiki"],
    ["tv", "app-tv"],
    ["board", "board"],
    [namespace, "flows"],
  ])("gives the namespace %s only the secret of %s", (target, client) => {
    const text = JSON.stringify(objectsIn(requests, target, "Secret"));
    expect(text.match(/"stored [^"]*"/g)).toEqual([`"stored login-${client}"`]);
  });

  it("gives an OIDC client its variables, and a way to the provider", () => {
    const secretKeyRef = { name: "login-app-wiki", key: "client-secret" };
    expect(objectsAt(containersOf("wiki")[0], "env")).toEqual(
      expect.arrayContaining([
        { name: "OIDC_ISSUER", value: keycloak.provider.issuer },
        { name: "OIDC_REDIRECT_URI", value: "https://wiki.example.org/cb" },
        { name: "OIDC_CLIENT_SECRET", valueFrom: { secretKeyRef } },
      ]),
    );
    const [policy] = objectsIn(requests, "wiki", "CiliumNetworkPolicy");
    expect(objectsAt(policy, "spec", "egress")).toContainEqual({
      toFQDNs: [{ matchName: "sso.example.net" }],
      toPorts: [{ ports: [{ port: "443", protocol: "TCP" }] }],
    });
  });

  it("lets requests reach only the proxy of an application", () => {
    const [policy] = objectsIn(requests, "tv", "CiliumNetworkPolicy");
    expect(objectsAt(policy, "spec", "ingress")).toEqual([
      {
        fromEntities: ["ingress"],
        toPorts: [{ ports: [{ port: String(proxyPort), protocol: "TCP" }] }],
      },
    ]);
    expect(objectsIn(requests, "tv", "Service")).toMatchObject([
      { spec: { ports: [{ targetPort: proxyPort }] } },
    ]);
  });

  it("opens exactly the named paths, and keeps a group name as text", () => {
    const args = containersOf("tv")[1]?.["args"] as readonly string[];
    const patterns = args.flatMap((one) => /^--skip-auth-route=(.*)/.exec(one)?.[1] ?? []);
    const isOpen = (path: string): boolean => patterns.some((one) => new RegExp(one).test(path));
    const paths = ["/health.json", "/api/a", "/healthXjson", "/health.json/a", "/apix", "/x/api/"];
    expect(paths.filter(isOpen)).toEqual(["/health.json", "/api/a"]);
    const config = textAt(objectsIn(requests, "tv", "ConfigMap")[0], "data", "config.yaml");
    expect(config).not.toContain("$");
    expect(JSON.parse(config)).toMatchObject({ providers: [{ allowedGroups: ["a$b"] }] });
  });

  it("routes the host name of a feature to its proxy, and passes the policy pack", async () => {
    expect(objectsIn(requests, namespace, "HTTPRoute")).toMatchObject([
      {
        spec: {
          hostnames: ["flows.example.org"],
          rules: [{ backendRefs: [{ name: "proxy-flows" }] }],
        },
      },
    ]);
    const { board: _, ...known } = sectionsWith(more);
    expect(await packViolations(known, requests)).toEqual([]);
  });
});
