import { readFileSync } from "node:fs";
import path from "node:path";
import { unmetNeeds } from "../../../cli/commands/restore/unmetNeeds";
import { validateMachineConfigs } from "../../../cli/deploy/render/machineConfigs";
import { talosPage, withOwnedFieldTable } from "../../../cli/schema/ownedFieldTable";
import type { JsonObject } from "../../../config/base/json";
import { root } from "../../../config/base/root";
import { tolerateDeployed } from "../../../config/checks/common/tolerance";
import { ownedFields, patchedFields } from "../../../config/model/nodes/ownedFields";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../config/validate";
import { features } from "../../../features";
import { exampleInput } from "../../support/examples";
import { settings, settingsInput } from "../../support/settings";

function problemsOf(input: Readonly<Record<string, unknown>>, state: readonly JsonObject[] = []) {
  const { problems } = validate(
    input,
    features,
    undefined,
    tolerateDeployed(() => state),
  );
  return problems.filter(({ isWarning }) => !isWarning);
}

const pathsOf = (overrides: object, state?: readonly JsonObject[]): readonly string[] =>
  problemsOf(settingsInput(overrides), state).map((problem) => problem.path);

describe("a patch of a field that the stack file owns", () => {
  const nameservers = { machine: { network: { nameservers: ["10.0.0.53"] } } };
  const podSubnets = { cluster: { network: { podSubnets: ["10.42.0.0/16"] } } };

  it("gets each key in one run, with its patch", () => {
    const problems = problemsOf(
      settingsInput({ talosPatches: { all: [nameservers, podSubnets] } }),
    );

    expect(problems.map(({ fix }) => fix)).toEqual([
      expect.stringMatching(/talosPatches\.all\[0\], and use hybrid:sites\.home\.nameservers/),
      expect.stringMatching(/talosPatches\.all\[1\], and use hybrid:network\.podCidr/),
    ]);
  });

  it("is left to the pack if Talos accepts it", () => {
    expect(pathsOf({ talosPatches: { all: [podSubnets] } })).toEqual([]);
    expect(pathsOf({ talosPatches: { "talos-vps-cp-0": [nameservers] } })).toEqual([]);
  });

  const samples: Readonly<Record<string, unknown>> = {
    "machine.network.hostname": "other",
    "machine.features.stableHostname": true,
    "machine.network.nameservers": ["10.0.0.53"],
    "machine.network.searchDomains": ["lan.example.org"],
    "machine.network.disableSearchDomain": true,
    "machine.network.kubespan": { enabled: true },
    "machine.time.servers": ["10.0.0.1"],
    "machine.time.bootTimeout": "1m",
    "machine.time.disabled": true,
    "machine.systemDiskEncryption": {
      state: { provider: "luks2", keys: [{ nodeID: {}, slot: 0 }] },
    },
  };
  const conflicts = ownedFields.filter(({ rule }) => rule === undefined).map(({ field }) => field);
  const shapes = ["one-vps", "one-vm", "hybrid"].map((name) => {
    const { settings: own } = validate(exampleInput(name), features);
    if (own === undefined) throw new Error(`the example ${name} has problems`);
    // One node of each site is enough for Talos.
    const isEncrypted = name === "one-vps";
    return { ...own, nodes: own.nodes.map((node) => ({ ...node, diskEncryption: isEncrypted })) };
  });

  it.each(conflicts)("%s is refused just where Talos refuses it", async (field) => {
    const patch = field.split(".").reduceRight((value, key) => ({ [key]: value }), samples[field]);
    const verdicts = [];
    for (const shape of shapes) {
      const node = shape.nodes.at(-1)?.name ?? "";
      const patched = { ...shape, talosPatches: { [node]: [patch] } } as Settings;
      const isRejected = await validateMachineConfigs(patched, "main").then(
        () => false,
        () => true,
      );
      expect([node, patchedFields(patched).length > 0]).toEqual([node, isRejected]);
      verdicts.push(isRejected);
    }
    expect(verdicts).toContain(true);
  });

  it("has its row in the manual", () => {
    expect(readFileSync(path.join(root, talosPage), "utf8")).toBe(withOwnedFieldTable());
  });
});

describe("a discovery service behind the cluster's own Gateway", () => {
  const gateway = { hostnames: ["ai.example.org", "find.example.org"] };
  const endpoint = "https://find.example.org/";
  const patch = { cluster: { discovery: { registries: { service: { endpoint } } } } };

  it.each([
    [{ cluster: { discoveryEndpoint: endpoint } }, "cluster.discoveryEndpoint"],
    [
      { talosPatches: { all: [patch] } },
      "talosPatches.all[0].cluster.discovery.registries.service.endpoint",
    ],
  ])("is refused as %j, until it is deployed", (overrides, at) => {
    const inputs = { configPatches: [`endpoint: ${endpoint}`] };
    const deployed = [
      { urn: "urn::talos:machine/configurationApply:ConfigurationApply::a", inputs },
    ];

    expect(pathsOf({ gateway, ...overrides })).toEqual([at]);
    expect(pathsOf({ gateway, ...overrides }, deployed)).toEqual([]);
    expect(pathsOf(overrides)).toEqual([]);
  });
});

describe("an override that needs what a new cluster lacks", () => {
  const monitor = { serviceMonitor: { enabled: true } };
  const running = [
    { urn: "urn::kubernetes:helm.sh/v3:Release::a", inputs: { name: "cert-manager" } },
  ];
  const rotation = { machine: { kubelet: { extraArgs: { "rotate-server-certificates": true } } } };

  it.each([
    { helmValues: { cilium: { prometheus: { enabled: true, ...monitor } } } },
    { helmValues: { cilium: { operator: { prometheus: monitor } } } },
    { helmValues: { "cert-manager": { prometheus: { servicemonitor: { enabled: true } } } } },
    { helmValues: { "cert-manager": { global: { priorityClassName: "high" } } } },
    { helmValues: { cilium: { dashboards: { enabled: true, namespace: "monitoring" } } } },
    { talosPatches: { all: [rotation] } },
  ])("%j is refused for a new cluster only, and a restore names it", (overrides) => {
    const context = { stack: "main", settings: settings(overrides) };

    expect(pathsOf(overrides)).toHaveLength(1);
    expect(pathsOf(overrides, running)).toEqual([]);
    expect(unmetNeeds(context, { isNewCluster: true })).toEqual([expect.stringContaining("needs")]);
    expect(unmetNeeds(context, { isNewCluster: false })).toEqual([]);
  });

  it.each([
    { helmValues: { cilium: { prometheus: monitor } } },
    { helmValues: { cilium: { operator: { prometheus: { enabled: false, ...monitor } } } } },
    { helmValues: { cilium: { priorityClassName: "system-node-critical" } } },
    {
      talosPatches: { all: [rotation, { cluster: { extraManifests: ["https://example.org/a"] } }] },
    },
  ])("%j passes", (overrides) => {
    expect(pathsOf(overrides)).toEqual([]);
  });
});
