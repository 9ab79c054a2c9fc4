import { hybridStack } from "../../api";
import { objectAt, objectsAt, textAt } from "../../base/json";
import { completeAppIn } from "../../platform/apps/model/apps";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { completeNames, completeText, exampleInput } from "../support/examples";
import { renderStack } from "../support/renderStack";
import { settings as settingsWith } from "../support/settings";

const value = "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%";
const set = ["X-Forwarded-For", "X-Real-IP"].map((name) => ({ name, value }));
const remove = ["Forwarded", "X-Forwarded-Host"];

it.each(completeNames)("each route of complete/%s sets the visitor's address", async (name) => {
  jest.spyOn(console, "warn").mockImplementation(() => undefined);
  const objects = (await renderStack(completeText(name), hybridStack)).map(({ inputs }) => inputs);
  const hasProxy = JSON.stringify(objects).includes("xffNumTrustedHops");
  expect(hasProxy).toBe(name === "home");
  const routes = objects.filter((one) => /^(HTTP|GRPC)Route$/.test(textAt(one, "kind")));
  expect(routes.length).toBeGreaterThan(3);
  for (const route of routes) {
    const id = textAt(route, "metadata", "name");
    const removes = !hasProxy || id.startsWith("authentik");
    const requestHeaderModifier = { set, ...(removes && { remove }) };
    for (const { backendRefs, filters } of objectsAt(route, "spec", "rules")) {
      if (backendRefs === undefined) continue;
      const ofRequests = objectsAt(filters).filter(({ type }) => type !== "ResponseHeaderModifier");
      expect([id, ofRequests]).toEqual([
        id,
        [{ type: "RequestHeaderModifier", requestHeaderModifier }],
      ]);
    }
  }
  // The template of a Composition, or the values of a chart.
  const writers = objects.filter(
    (one) =>
      !routes.includes(one) && /(backend|parent)Refs\\*"?:\s*[[\\]/.test(JSON.stringify(one)),
  );
  const lacking = writers.filter(
    (one) => one["kind"] !== "ClusterIssuer" && !JSON.stringify(one).includes(value),
  );
  expect(lacking.map((one) => one["metadata"] ?? one["name"])).toEqual([]);

  const reference = objectAt(
    objects.find(({ kind }) => kind === "GatewayClass"),
    "spec",
    "parametersRef",
  );
  expect(objects.find(({ kind }) => kind === reference["kind"])).toMatchObject({
    metadata: { name: reference["name"], namespace: reference["namespace"] },
    spec: { httpOptions: { grpcWebTranslation: { enabled: false } } },
  });
});

const both = "10.244.0.0/16,127.0.0.1/32";

it.each([
  ["mcpo", { scaleToZero: true }, both],
  ["litellm", { scaleToZero: true }, both],
  ["immich", { login: "proxy" }, both],
  ["nextcloud", { login: "proxy" }, both.replace(",", " ")],
  ["jellyfin", { login: "proxy" }, both.replace(",", ", ")],
  ["paperless", { login: "proxy" }, 'PROXY_COUNT":"2"'],
] as const)("%s trusts a proxy in its pod only with %j", (use, keys, expected) => {
  const app = { name: "a", use, hostname: "a.example.org" };
  const resolved = (more: object): string =>
    JSON.stringify(completeAppIn(settingsWith(), { ...app, ...more }));
  expect(resolved(keys)).toContain(expected);
  expect(resolved({})).not.toContain(expected);
});

it.each([
  [{}, false],
  [{ access: "home" }, true],
  [{ login: "proxy" }, true],
  [{ login: { mode: "proxy", open: ["/a.B/*"] }, port: 81, routes: { "/a.B": 80 } }, false],
])("grpcPort with %j is refused: %s", (keys, isRefused) => {
  const app = { name: "a", image: "a:1", site: "home", hostname: "a.example.org", port: 80 };
  const apps = [{ ...app, grpcPort: 80, ...keys }];
  const login = { hostname: "login.example.org" };
  const { problems } = validate({ ...exampleInput("hybrid"), login, apps }, features);
  expect(problems.some(({ path }) => path === "apps[0].grpcPort")).toBe(isRefused);
});
