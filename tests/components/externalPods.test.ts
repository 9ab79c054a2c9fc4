import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import { features } from "../../platform/features";
import { packViolations } from "../features/packViolations";
import { CiliumPolicies, type Pod } from "../support/ciliumPolicies";
import { exampleInput } from "../support/examples";
import { recordStack } from "../support/featureExamples";
import { problemsWith } from "../support/plannedFeatures";
import { unwrapSecret } from "../support/record";
import type { Request } from "../support/recordProgram";

const entry = { name: "wiki", workloads: "external", site: "home", port: 3000 };
const selector = { app: "web" };
const apps = [
  {
    ...entry,
    hostname: "wiki.example.org",
    login: "oidc",
    database: true,
    bucket: true,
    secrets: { KEY: { generate: 32 }, TOKEN: { vault: "TOKEN" } },
    env: {
      DB_PASSWORD: "$(PGPASSWORD)",
      ADMIN_PASSWORD: "hunter2hunter2",
      DSN: "$(PGUSER):$(KEY)@$(HYBRID_HOSTNAME)",
      TEXT: "$$ $$(KEY) $(date)",
    },
  },
  {
    ...entry,
    name: "board",
    hostname: "board.example.org",
    login: "proxy",
    selector,
    metrics: "/m",
  },
  { ...entry, name: "lan", hostname: "lan.example.org", login: "proxy", access: "home" },
  { name: "bot", image: "ghcr.io/me/bot:1.0.0", site: "home", calls: ["board"] },
];
const login = {
  provider: { issuer: "https://sso.example.net/realms/main", restrictedClients: ["app-wiki"] },
};
const sections = { ...exampleInput("hybrid"), login, monitoring: {}, apps };

let requests: readonly Request[];
let objects: readonly JsonObject[];
const named = (namespace: string, kind: string, name?: string): readonly JsonObject[] =>
  objects.filter(
    (one) =>
      one["kind"] === kind &&
      textAt(one, "metadata", "namespace") === namespace &&
      (name === undefined || textAt(one, "metadata", "name") === name),
  );
/** The pods of a Service, and their port. */
function behind(namespace: string, service: string): readonly [Pod, number] {
  const spec = objectAt(named(namespace, "Service", service)[0], "spec");
  return [
    { namespace, labels: objectAt(spec, "selector") },
    Number(objectsAt(spec, "ports")[0]?.["targetPort"]),
  ];
}

beforeAll(async () => {
  const stored = Object.fromEntries(
    apps.map(({ name }) => [`apps:login-app-${name}`, `secret-of-${name}`]),
  );
  ({ requests } = await recordStack(sections, features, undefined, {
    ...stored,
    "apps:login-vault": "secret-of-vault",
  }));
  objects = requests
    .filter(({ properties }) => "kind" in properties)
    .map(({ properties }) => JSON.parse(JSON.stringify(properties), unwrapSecret) as JsonObject);
});

it("creates no workload, leaves its name to a chart, and keeps the namespace", () => {
  expect([...named("wiki", "Deployment"), ...named("wiki", "Service", "wiki")]).toEqual([]);
  expect(named("wiki", "HTTPRoute")).toMatchObject([
    { spec: { rules: [{ backendRefs: [{ name: "hybrid-http" }] }] } },
  ]);
  expect(behind("wiki", "hybrid-http")).toMatchObject([
    { labels: { "app.kubernetes.io/name": "wiki" } },
    3000,
  ]);
  const namespace = requests.find(
    ({ type, name }) => type.endsWith(":Namespace") && name.endsWith("-app-wiki"),
  );
  expect(namespace?.options?.retainOnDelete).toBe(true);
});

it("has the variables of login, database, bucket and secrets in one Secret", () => {
  const values = objectAt(named("wiki", "Secret", "hybrid-env")[0], "stringData");
  expect(values).toMatchObject({
    OIDC_CLIENT_SECRET: "secret-of-wiki",
    DATABASE_URL: textAt(named("wiki", "Secret", "database-credentials")[0], "stringData", "url"),
    S3_BUCKET: "app-wiki",
    DSN: `app_wiki:${textAt(named("wiki", "Secret", "program")[0], "stringData", "KEY")}@wiki.example.org`,
    TEXT: "$$ $(KEY) $(date)",
  });
  expect(values).toHaveProperty("AWS_SECRET_ACCESS_KEY");
  expect(named("wiki", "ExternalSecret")).toHaveLength(1);
});

it("lets requests reach the pods only through the login's proxy", () => {
  const policies = new CiliumPolicies(objects);
  const [front, pods] = [behind("board", "hybrid-http"), behind("board", "hybrid-upstream")];
  expect(named("board", "Deployment")).toMatchObject([
    { spec: { template: { metadata: { labels: front[0].labels } } } },
  ]);
  expect(JSON.stringify(named("board", "ConfigMap"))).toContain("http://hybrid-upstream.board.svc");
  expect(pods[0].labels).toEqual(selector);
  expect(policies.connects(front[0], ...pods)).toBe(true);
  for (const client of [{ entity: "ingress" }, { namespace: "bot", labels: {} }] as const) {
    expect([policies.connects(client, ...front), policies.connects(client, ...pods)]).toEqual([
      true,
      false,
    ]);
  }
});

it("is served by the home proxy", () => {
  const daemonSet = objects.find(
    (one) => one["kind"] === "DaemonSet" && textAt(one, "metadata", "name") === "home-proxy",
  );
  const proxy = {
    namespace: textAt(daemonSet, "metadata", "namespace"),
    labels: objectAt(daemonSet, "spec", "selector", "matchLabels"),
  };
  const policies = new CiliumPolicies(objects);
  expect(JSON.stringify(named(proxy.namespace, "ConfigMap"))).toContain("hybrid-http.lan.svc:80");
  expect(policies.connects(proxy, ...behind("lan", "hybrid-http"))).toBe(true);
  expect(policies.connects(proxy, ...behind("lan", "hybrid-upstream"))).toBe(false);
});

it("passes the pack, but for a password in clear", async () => {
  expect(await packViolations(sections, requests)).toEqual([
    expect.stringContaining("has a credential in variable ADMIN_PASSWORD"),
  ]);
});

it("waits only for the features that an application uses", () => {
  const waitsFor = (app: string): readonly string[] => {
    const { dependsOn = [] } =
      requests.find(({ type, name }) => type === "hybrid:app:App" && name.endsWith(app)) ?? {};
    return ["postgres", "buckets", "monitoring"].filter((key) =>
      dependsOn.some((one) => one.includes(`-${key}`)),
    );
  };
  expect([waitsFor("-wiki"), waitsFor("-bot")]).toEqual([["postgres", "buckets"], []]);
});

it.each([
  [{ image: "ghcr.io/me/wiki:1.0.0" }, "image: expected no 'image'"],
  [{ volumes: { "/data": 1 } }, "volumes: expected no 'volumes'"],
  [{ use: "gitea" }, "use: expected no 'use'"],
  [{ scaleToZero: true }, "scaleToZero: expected false"],
  [{ selector: {} }, "selector: expected at least one label"],
  [{ secrets: { A: { vault: "b" } } }, "secrets.A: expected the key A"],
  [{ secrets: { A: { vault: "A" } }, env: { B: "$(A)" } }, "env: expected no reference"],
  [
    { workloads: undefined, image: "ghcr.io/me/wiki:1.0.0", selector },
    "selector: expected no selector",
  ],
])("refuses %j, which would have no effect", (keys, message) => {
  expect(problemsWith(features, { apps: [{ ...entry, ...keys }] })).toEqual([
    expect.stringContaining(message),
  ]);
});
