import type * as pulumi from "@pulumi/pulumi";
import { homeLines, recordLines } from "../../cli/deploy/preview/records";
import { renderedFiles } from "../../cli/deploy/render/renderedFiles";
import { failureImpactSummary } from "../../config/model/cluster/failureImpact";
import { App } from "../../platform/apps/components/app";
import { declarationsOf } from "../../components/shared/routing/declarations";
import { declareInCode } from "../../platform/apps/components/fromTypeScript";
import { appsInState } from "../../platform/apps/components/deployedApps";
import { guardApps } from "../../platform/apps/components/guard";
import { homeAccess } from "../../platform/homeAccess/components/homeAccess";
import { setMocks } from "../../components/shared/run/mocks";
import type { AppInput } from "../../platform/apps/section";
import { type Json, objectsAt, valueAt } from "../../base/json";
import { accessWarnings } from "../../platform/apps/deployed/changes";
import { completeAppIn } from "../../platform/apps/model/apps";
import type { Settings } from "../../config/sections/settings";
import { validate } from "../../platform/settings/validate";
import { features } from "../../platform/features";
import { packViolations } from "../features/packViolations";
import { exampleInput } from "../support/examples";
import { recordStack, type Sections } from "../support/featureExamples";
import { record } from "../support/record";
import type { Request } from "../support/recordProgram";
import { merged, settings as settingsWith } from "../support/settings";

const hostname = "wiki.home.example.org";
const wiki = {
  name: "wiki",
  image: "wiki:1.0.0",
  port: 8080,
  hostname,
  access: "home",
  ports: [{ port: 2222, publish: 22 }],
  calls: ["db"],
  egress: ["smtp.example.net"],
} satisfies AppInput;
const db = {
  name: "db",
  image: "db:1.0.0",
  site: "home",
  ports: [{ port: 5432 }],
} satisfies AppInput;
const apps = [
  wiki,
  db,
  { use: "gitea", hostname: "git.example.org", database: { site: "shared" } },
];
const provider = {
  dns: { provider: { name: "cloudflare", zones: ["example.org"] }, target: "203.0.113.7" },
};
const example = (name: string, more: object): Sections =>
  merged(exampleInput(name), { apps, ...more }) as Sections;

const shapes = {
  hybrid: example("hybrid", {}),
  home: example("home", provider),
  entry: example("entry", provider),
  "one-vm": example("one-vm", { ...provider, gateway: { address: "192.168.1.80" } }),
};
type Shape = keyof typeof shapes;
/** The whole program runs for one shape with a VPS, and one without. */
const shapeNames = ["hybrid", "home"] as const;

function settingsOf(sections: Sections): Settings {
  const { settings, problems, warnings } = validate(sections, features);
  expect([...problems, ...warnings]).toEqual([]);
  if (settings === undefined) throw new Error("no settings");
  return settings;
}

const runs = new Map<Shape, readonly Request[]>();
beforeAll(async () => {
  for (const shape of shapeNames) {
    runs.set(shape, (await recordStack(shapes[shape], features)).requests);
  }
});

const inputs = (shape: Shape, kind: string): readonly Json[] =>
  (runs.get(shape) ?? [])
    .filter((one) => one.kind === "inputs" && one.type.endsWith(`:${kind}`))
    .map(({ properties }) => properties as Json);
const specOf = (shape: Shape, kind: string, name: string): Json | undefined =>
  valueAt(
    inputs(shape, kind).find((one) => valueAt(one, "metadata", "name") === name),
    "spec",
  );
const podOf = (shape: Shape, kind: string, name: string): Json | undefined =>
  valueAt(specOf(shape, kind, name), "template", "spec");
const to = (port: string) => [{ ports: [{ port, protocol: "TCP" }] }];
const inNamespace = (name: string, app?: string) => ({
  matchLabels: {
    "k8s:io.kubernetes.pod.namespace": name,
    ...(app !== undefined && { "app.kubernetes.io/name": app }),
  },
});

describe.each(shapeNames)("an application with access: home in the example %s", (shape) => {
  it("passes the checks and the pack", async () => {
    settingsOf(shapes[shape]);
    const findings = await packViolations(shapes[shape], runs.get(shape) ?? [], {
      withAdvice: true,
    });
    expect(findings.filter((one) => !one.startsWith("monthly-cost-is-shown"))).toEqual([]);
  });

  it("has no route, listener, public record or open port", () => {
    const open = ["HTTPRoute", "Gateway", "Firewall"].flatMap((kind) => inputs(shape, kind));
    expect(JSON.stringify(open)).toContain("git.example.org");
    expect(JSON.stringify(open)).not.toMatch(/wiki|home\.example|"22"/);
    expect(specOf(shape, "Service", "wiki-public")).toBeUndefined();
    expect(recordLines(settingsOf(shapes[shape]), {})).toEqual([]);
  });

  it("is served on the home nodes that run workloads", () => {
    const addresses = {
      hybrid: ["192.168.1.11"],
      home: ["10.0.3.16", "10.0.3.17", "10.0.3.18"],
    }[shape];
    for (const [service, port] of [
      ["home-proxy", 443],
      ["wiki-home", 22],
    ] as const) {
      expect(specOf(shape, "Service", service)).toMatchObject({
        externalIPs: addresses,
        externalTrafficPolicy: "Local",
        ports: [{ port }],
      });
    }
    expect(homeLines(settingsOf(shapes[shape])).slice(0, -1)).toEqual(
      addresses.map((address) => `${hostname}.  A  ${address}`),
    );
  });
});

// Each test is a run of its own.
beforeEach(() => setMocks());

describe("in the hybrid cluster", () => {
  const policy = (name: string, direction: string) =>
    objectsAt(specOf("hybrid", "CiliumNetworkPolicy", name), direction);

  it("admits only the proxy to the HTTP port, and only the LAN to the proxy and the published port", () => {
    expect(policy("wiki", "ingress")).toEqual([
      { fromEndpoints: [inNamespace("home-access", "home-proxy")], toPorts: to("8080") },
      { fromCIDR: ["192.168.1.0/24"], toPorts: to("2222") },
    ]);
    expect(policy("home-proxy", "ingress")).toEqual([
      { fromCIDR: ["192.168.1.0/24"], toPorts: to("8443") },
    ]);
    expect(policy("home-proxy", "egress").slice(2)).toEqual([
      { toEndpoints: [inNamespace("wiki", "wiki")], toPorts: to("8080") },
    ]);
    expect(JSON.stringify(policy("gitea", "egress"))).not.toMatch(/wiki|home-/);
  });

  it("orders a wildcard, which publishes no host name", () => {
    expect(specOf("hybrid", "Certificate", "home-proxy")).toMatchObject({
      dnsNames: ["*.home.example.org"],
      issuerRef: { name: "letsencrypt-production" },
      additionalOutputFormats: [{ type: "CombinedPEM" }],
    });
  });

  it("resolves names at home for the proxy, the application and what it calls", () => {
    const address = valueAt(specOf("hybrid", "Service", "home-resolver"), "clusterIP");
    const fixed = inputs("hybrid", "Service").map((one) => valueAt(one, "spec", "clusterIP"));
    expect(address).toBe("10.96.0.12");
    expect(fixed.filter((one) => one === address)).toHaveLength(1);
    const atHome = { dnsPolicy: "None", dnsConfig: { nameservers: [address] } };
    expect(podOf("hybrid", "DaemonSet", "home-proxy")).toMatchObject(atHome);
    for (const name of ["wiki", "db"]) {
      expect(podOf("hybrid", "Deployment", name)).toMatchObject(atHome);
      expect(policy(name, "egress")[1]).toMatchObject({
        toEndpoints: [inNamespace("home-access", "home-resolver")],
      });
    }
    const server = runs.get("hybrid")?.find(({ name }) => name === "hybrid-app-db-server");
    expect(server?.dependsOn).toContainEqual(expect.stringMatching(/DaemonSet.*home-resolver/));
    // Host names in `egress` need the answers of this resolver too.
    expect(JSON.stringify(policy("wiki", "egress")[1])).toContain("matchPattern");
    expect(podOf("hybrid", "Deployment", "gitea")).not.toHaveProperty("dnsPolicy");
  });

  it("keeps its pods on the only home node, which other shapes would let them leave", () => {
    expect(objectsAt(podOf("hybrid", "Deployment", "db"), "tolerations")).toHaveLength(2);
    expect(podOf("hybrid", "Deployment", "gitea")).not.toHaveProperty("tolerations");
    expect(podOf("home", "Deployment", "wiki")).not.toHaveProperty("tolerations");
  });

  it("has LAN ingress without the link, but not without the worker", () => {
    expect(failureImpactSummary(settingsOf(shapes.hybrid))).toMatchObject({
      "the link between the sites": expect.stringContaining("LAN ingress on home-1") as string,
      "home-1": expect.stringContaining("LAN ingress DOWN") as string,
    });
  });

  it("warns before the application becomes public", () => {
    const state = inputs("hybrid", "Namespace").map(
      (outputs, index) =>
        [`hybrid:app:App$kubernetes:core/v1:Namespace::${index}`, { outputs }] as const,
    );
    const deployed = appsInState(Object.fromEntries(state));
    const warnings = (changes: object) =>
      accessWarnings(deployed, [completeAppIn({}, { ...wiki, site: "home", ...changes })]);
    expect(warnings({ access: "public" })).toEqual([
      expect.stringContaining(`'wiki' becomes public: ${hostname}, 22/tcp`),
    ]);
    expect(warnings({})).toEqual([]);
    expect(warnings({ access: "public", name: "gitea" })).toEqual([]);
  });
});

it("renders the resolver only beside a VPS, and the proxy only for a host name", () => {
  const files = (sections: Sections): readonly string[] =>
    renderedFiles(settingsOf(sections)).flatMap(({ name }) => /^home\/(\w+)/.exec(name)?.[1] ?? []);
  const portsOnly = { apps: [{ ...wiki, hostname: undefined }, db] };
  expect(files(shapes.entry)).toEqual(["resolver", "proxy"]);
  expect(files(shapes["one-vm"])).toEqual(["proxy"]);
  expect(files(example("hybrid", portsOnly))).toEqual(["resolver"]);
  expect(files(example("one-vm", { ...portsOnly, gateway: { hostnames: [] } }))).toEqual([]);
  expect(files(exampleInput("hybrid"))).toEqual([]);
  expect(podOf("home", "Deployment", "wiki")).not.toHaveProperty("dnsPolicy");
});

describe("in TypeScript", () => {
  const app = { ...wiki, calls: [] };
  const create = (settings: Settings, opts: pulumi.ComponentResourceOptions): App =>
    new App("wiki", { app, settings }, opts);

  it("gets the proxy, also from asynchronous code", async () => {
    const settings = settingsWith();
    const recorded = await record((opts) => {
      homeAccess("home", settings, opts);
      new App("db", { app: db, settings }, opts);
      guardApps(settings);
      declarationsOf(settings).ownCode = new Promise(setImmediate).then(() =>
        create(settings, opts),
      );
    });
    const files = recorded.filter(({ type }) => type.endsWith(":ConfigMap"));
    expect(JSON.stringify(files.map((one) => one.inputs))).toContain(hostname);
  });

  it("is refused by a program that creates no proxy", () => {
    expect(() => create(settingsWith(), {})).toThrow(/needs the home proxy.*call homeAccess/);
  });

  it("is refused without a node at home", () => {
    expect(() => create(settingsOf(exampleInput("vps")), {})).toThrow(/no node at home/);
  });

  it("shares its host name with no public route", async () => {
    const settings = settingsWith();
    declareInCode(app, settings);
    declarationsOf(settings).hostnames.push(hostname);
    guardApps(settings);
    await expect(declarationsOf(settings).accepted).rejects.toThrow("another route has too");
  });
});
