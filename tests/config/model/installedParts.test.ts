import { charts, type InstalledChart } from "../../../catalog";
import { size, vpsWorkload } from "../../../catalog/chart";
import { nodeDocuments } from "../../../components/talosNode/machineConfig/machineDocuments";
import type { Plan, PlannedPods } from "../../../config/model/plans/plan";
import { listenerHostnames } from "../../../config/model/network/gatewayListeners";
import { memoryOnOneVps } from "../../../config/model/cluster/memory";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import { namespaceHandovers } from "../../../config/deployed/changes/namespaceHandovers";
import { validate } from "../../../platform/settings/validate";
import { featureWith, problemsWith, settingsWith } from "../../support/plannedFeatures";
import { homeNode, prodNodes, settings, settingsInput } from "../../support/settings";

const withoutDns = { dns: undefined };
const withoutInference = { inference: undefined };
const appNamed = (name: string, more: object = {}) => ({
  apps: [{ name, image: "ghcr.io/me/app:1.0.0", site: "home", ...more }],
});
const problemsOf = (plan: Plan, sections: object = {}): readonly string[] =>
  problemsWith({ extra: featureWith(plan) }, { extra: {}, ...sections });
const settingsOf = (plan: Plan, sections: object = {}) =>
  settingsWith({ extra: featureWith(plan) }, { extra: {}, ...sections });
const pods = (
  placement: PlannedPods["placement"],
  requestMiB: number,
  more: object = {},
): Plan => ({
  pods: [{ name: "store", placement, size: { requestMiB, limitMiB: requestMiB }, ...more }],
});

describe("the memory of a VPS", () => {
  const base = memoryOnOneVps(settings()).requestsMiB;
  const added = (plan: Plan, sections?: object): number =>
    memoryOnOneVps(settingsOf(plan, sections)).requestsMiB - base;
  const chart: InstalledChart = {
    ...charts.reloader,
    name: "extra",
    namespace: "extra",
    workloads: [
      vpsWorkload("server", "server", { size: size(10, 100, 200) }),
      vpsWorkload("ui", "ui", { size: size(10, 30, 60), enabled: false }),
    ],
  };

  it("has nothing of DNS in a stack without zones", () => {
    const large = { databaseMemoryMiB: 4_096, serverMemoryMiB: 2_048 };
    const helmValues = { "external-dns": { resources: { requests: { memory: "1Gi" } } } };
    const off = memoryOnOneVps(settings(withoutDns));
    expect(off.requestsMiB).toBeLessThan(base - settings().dns.databaseMemoryMiB);
    expect(memoryOnOneVps(settings({ dns: { ...large, zones: [] }, helmValues }))).toEqual(off);
  });

  it("has only the Vault flavor in use", () => {
    const injector = { enabled: true, resources: { requests: { memory: "500Mi" } } };
    const withInjector = (name: string): number =>
      memoryOnOneVps(settings({ helmValues: { [name]: { injector } } })).requestsMiB - base;
    expect([withInjector("openbao"), withInjector("vault")]).toEqual([500, 0]);
  });

  it("has the workloads that the values of a release enable, with their sizes", () => {
    const release = (values: object): Plan => ({ releases: [{ chart, values: { ...values } }] });
    const enabled = release({ ui: { enabled: true } });
    const larger = { server: { resources: { requests: { memory: "150Mi" } } } };
    expect(added(release({}))).toBe(100);
    expect(added(enabled)).toBe(130);
    expect(added(enabled, { helmValues: { extra: { ui: { enabled: false }, ...larger } } })).toBe(
      150,
    );
  });

  it.each([
    ["vps", { replicas: 3 }, 300],
    ["vps", { replicas: 2, isSpread: true }, 100],
    ["members", {}, 100],
    ["every", {}, 100],
    ["home", {}, 0],
  ] as const)("has the pods of an operator on %s with %j", (placement, more, expected) => {
    expect(added(pods(placement, 100, more))).toBe(expected);
  });

  it("is exceeded by a feature only while it is on, and the fix names its section", () => {
    const features = { extra: featureWith(pods("vps", 4_000)) };
    expect(problemsWith(features, {})).toEqual([]);
    const [problem] = validate(
      settingsInput({ extra: {}, ...withoutDns, vault: { memoryMiB: 1_000 } }),
      features,
    ).problems;
    expect(problem?.message).toMatch(/^expected memory requests of at most 5734 MiB on a VPS/);
    expect(problem?.fix).toMatch(
      /in hybrid:apps, hybrid:vault, hybrid:extra or hybrid:helmValues$/,
    );
  });
});

describe("the memory at home", () => {
  const withNode = (key: keyof typeof prodNodes, memoryMiB: number) => ({
    nodes: Object.values({ ...prodNodes, [key]: { ...prodNodes[key], memoryMiB } }),
  });

  it("needs no room for Galera or the model server while they are off", () => {
    const smallWorker = withNode("homeWorker0", 2_500);
    const smallGpuNode = withNode("homeGpu0", 8_192);
    expect(problemsWith(undefined, smallWorker)).toEqual([expect.stringContaining("Galera")]);
    expect(problemsWith(undefined, { ...smallWorker, ...withoutDns })).toEqual([]);
    expect(problemsWith(undefined, smallGpuNode)).toEqual([
      expect.stringContaining("model server"),
    ]);
    expect(problemsWith(undefined, { ...smallGpuNode, ...withoutInference })).toEqual([]);
  });

  it("has the quorum members of a feature", () => {
    expect(problemsOf(pods("members", 700), withNode("homeWorker0", 3_899))).toEqual([
      "nodes[3].memoryMiB: expected at least 3900 (Galera 768, Vault 384, store 700, system 2048), got 3899",
    ]);
  });

  it("is shared by applications and features", () => {
    const free = homeNode().memoryMiB - 3_200;
    const app = appNamed("blog", { memoryMiB: 1_000 });
    expect(problemsOf(pods("home", free - 1_000), app)).toEqual([]);
    expect(problemsOf(pods("home", free - 999), app)).toEqual([
      `apps: expected memory requests of at most ${free} MiB at home, got ${free + 1}`,
    ]);
  });
});

describe("the name of an application", () => {
  const taken = (name: string, owner: string): readonly string[] => [
    `apps[0].name: expected another name, got "${name}", a namespace of ${owner}`,
  ];

  it.each([
    ["dns", "dns", withoutDns],
    ["mariadb-operator", "dns", withoutDns],
    ["inference", "inference", withoutInference],
    ["nvidia-device-plugin", "inference", { inference: { gpuStack: "gpu-operator" } }],
  ])("can be %s only while hybrid:%s does not use it", (name, section, off) => {
    expect(problemsWith(undefined, appNamed(name))).toEqual(taken(name, `hybrid:${section}`));
    expect(problemsWith(undefined, { ...appNamed(name), ...off })).toEqual([]);
  });

  it.each(["cert-manager", "etcd-backup", "vault"])("is never %s", (name) => {
    const least = { ...appNamed(name), ...withoutDns, ...withoutInference };
    expect(problemsWith(undefined, least)).toEqual(taken(name, "the cluster itself"));
  });

  it("can be a namespace of a feature until that is switched on", () => {
    const features = { extra: featureWith({ namespaces: ["wiki"] }) };
    expect(problemsWith(features, appNamed("wiki"))).toEqual([]);
    const { problems } = validate(settingsInput({ ...appNamed("wiki"), extra: {} }), features);
    expect(problems.map(({ path, message }) => `${path}: ${message}`)).toEqual(
      taken("wiki", "hybrid:extra"),
    );
    expect(problems[0]?.fix).toContain("to keep its name, leave hybrid:extra off");
  });

  it("cannot pass to a feature or back within one run", () => {
    const state = (type: string) => ({
      [`urn:pulumi:prod::hybrid::${type}$kubernetes:core/v1:Namespace::one`]: {
        outputs: { metadata: { name: "wiki" } },
      },
    });
    const [ofApp, ofFeature] = [state("hybrid:app:App"), state("hybrid:feature:extra")];
    const withFeature = settingsOf({ namespaces: ["wiki"] });
    const withApp = settingsWith({}, appNamed("wiki"));
    expect(namespaceHandovers(withFeature, ofApp)).toMatchObject([{ path: "extra" }]);
    expect(namespaceHandovers(withApp, ofFeature)).toMatchObject([{ path: "apps[0].name" }]);
    expect(namespaceHandovers(withApp, ofApp)).toEqual([]);
    expect(namespaceHandovers(withFeature, ofFeature)).toEqual([]);
  });
});

describe("the host names of a plan", () => {
  it("get listeners: a wildcard in a zone of the cluster, else their own", () => {
    const hostnames = ["login.example.org", "login.example.net"];
    expect(listenerHostnames(settingsOf({ hostnames }))).toEqual([
      ...listenerHostnames(settings()),
      "*.example.org",
      "login.example.net",
    ]);
  });

  const record = { name: "wiki", type: "CNAME", values: ["example.net."] };
  it.each([
    ["ai.example.org", {}, /^extra: .+ which hybrid:inference.hostname has too$/],
    ["ns1.example.org", {}, /^extra: .+ which hybrid:dns.nameServers has too$/],
    ["wiki.lan", {}, /^extra: expected a name in a public domain/],
    [
      "wiki.example.org",
      appNamed("blog", { port: 80, hostname: "wiki.example.org" }),
      /^apps\[0\].hostname: .+ which hybrid:extra has too$/,
    ],
    [
      "wiki.example.org",
      { dns: { zones: [{ name: "example.org", records: [record] }] } },
      /^dns.zones\[0\].records\[0\]/,
    ],
    [
      "wiki.example.org",
      { gateway: undefined, ...withoutInference, network: { publishedPorts: [] } },
      /^network.publishedPorts: expected 443\/tcp/,
    ],
  ])("conflict for %s with %j", (hostname, sections, expected) => {
    expect(problemsOf({}, sections)).toEqual([]);
    expect(problemsOf({ hostnames: [hostname] }, sections)).toContainEqual(
      expect.stringMatching(expected),
    );
  });
});

it("applies the Talos patches of a plan by role, before those of the stack file", () => {
  const patch = (value: string) => ({ machine: { sysctls: { "made.up": value } } });
  const talosPatches = { all: [patch("all")], controlplane: [patch("controlplane")] };
  const stack = settingsOf({ talosPatches }, { talosPatches: { all: [patch("own")] } });
  const patchesOf = (node: (typeof stack.nodes)[number]): readonly object[] =>
    nodeDocuments(stack, node, clusterMtu(stack.sites)).filter((one) =>
      JSON.stringify(one).includes("made.up"),
    );
  expect(patchesOf(prodNodes.vpsCp0)).toEqual(["all", "controlplane", "own"].map(patch));
  expect(patchesOf(prodNodes.homeWorker0)).toEqual(["all", "own"].map(patch));
});
