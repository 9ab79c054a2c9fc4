import { readFileSync } from "node:fs";
import path from "node:path";
import { unmetNeeds } from "../../../cli/commands/restore/unmetNeeds";
import { validateMachineConfigs } from "../../../cli/deploy/render/machineConfigs";
import { talosPage, withOwnedFieldTable } from "../../../cli/schema/ownedFieldTable";
import { root } from "../../../base/root";
import { ownedFields, patchedFields } from "../../../config/model/nodes/ownedFields";
import type { Settings } from "../../../config/sections/settings";
import { validate } from "../../../platform/settings/validate";
import { features } from "../../../platform/features";
import { exampleInput } from "../../support/examples";
import { settings, settingsInput } from "../../support/settings";

function problemsOf(input: Readonly<Record<string, unknown>>, goesOn = false) {
  const { problems } = validate(input, features, { goesOn });
  return problems.filter(({ isWarning }) => !isWarning);
}

const pathsOf = (overrides: object, goesOn?: boolean): readonly string[] =>
  problemsOf(settingsInput(overrides), goesOn).map((problem) => problem.path);

describe("a patch of a field that the stack file owns", () => {
  const nameservers = { machine: { network: { nameservers: ["10.0.0.53"] } } };
  const podSubnets = { cluster: { network: { podSubnets: ["10.42.0.0/16"] } } };

  it("gets each key in one run, with its patch", () => {
    const problems = problemsOf(
      settingsInput({ talosPatches: { all: [nameservers, podSubnets] } }),
    );

    expect(problems.map(({ fix }) => fix)).toEqual([
      expect.stringMatching(
        /talosPatches\.all\[0\]\.machine\S+, and use hybrid:sites\.home\.nameservers/,
      ),
      expect.stringMatching(/talosPatches\.all\[1\]\.cluster\S+, and use hybrid:network\.podCidr/),
    ]);
  });

  const { kubernetesVersion } = settings().cluster;
  const image = (tag: string) => ({ image: `registry.example.org/part:${tag}` });
  const lan = { machine: { kubelet: { nodeIP: { validSubnets: ["10.2.0.0/16"] } } } };

  it.each([
    [{ cluster: { scheduler: image("v1.30.1") } }, [".cluster.scheduler.image"]],
    [{ cluster: { controllerManager: image(kubernetesVersion) } }, []],
    [{ machine: { kubelet: image("v1.20.1") } }, [".machine.kubelet.image"]],
    [{ machine: { kubelet: image(kubernetesVersion.replace(/\d+$/, "999")) } }, []],
    [lan, []],
    [{ apiVersion: "v1alpha1", kind: "DHCPv4Config", name: "eth0" }, [""]],
    [{ apiVersion: "v1alpha1", kind: "HostnameConfig", hostname: "other" }, [".hostname"]],
  ])("%j at home gets the removal of %j in the same run", (patch, fields) => {
    const talosPatches = { "talos-pve-cp-0": [nameservers, patch] };
    const fixes = problemsOf(settingsInput({ talosPatches })).map(({ fix }) => fix);

    expect(fixes.slice(1)).toEqual(
      fields.map(
        (field) =>
          expect.stringContaining(
            `remove hybrid:talosPatches.talos-pve-cp-0[1]${field},`,
          ) as unknown,
      ),
    );
  });

  it("leads from a taint on the control planes to `workloads`", () => {
    const talosPatches = { all: [{ cluster: { allowSchedulingOnControlPlanes: false } }] };
    const { settings: own } = validate({ ...exampleInput("one-vm"), talosPatches }, features);

    expect(own && patchedFields(own)).toMatchObject([
      { rule: "pods-can-be-scheduled", instead: "`hybrid:nodes[].workloads`" },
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

it("a whole machine config as a patch gets the keys to remove, and none of its values is printed", () => {
  const pasted = { version: "v1alpha1", persist: true, cluster: { secret: "quiet" } };
  const problems = problemsOf(settingsInput({ talosPatches: { all: [pasted] } }));

  expect(problems.map(({ fix }) => fix)).toEqual([
    expect.stringMatching(/remove (version, persist|persist, version) from hybrid:talosPatches/),
  ]);
  expect(JSON.stringify(problems)).not.toContain("quiet");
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
  ])("is refused as %j, except in a repair", (overrides, at) => {
    expect(pathsOf({ gateway, ...overrides })).toEqual([at]);
    expect(pathsOf({ gateway, ...overrides }, true)).toEqual([]);
    expect(pathsOf(overrides)).toEqual([]);
  });
});

describe("an override that needs what a new cluster lacks", () => {
  const monitor = { serviceMonitor: { enabled: true } };
  const rotation = { machine: { kubelet: { extraArgs: { "rotate-server-certificates": true } } } };

  it.each([
    { helmValues: { cilium: { prometheus: { enabled: true, ...monitor } } } },
    { helmValues: { cilium: { operator: { prometheus: monitor } } } },
    { helmValues: { "cert-manager": { prometheus: { servicemonitor: { enabled: true } } } } },
    { helmValues: { "cert-manager": { global: { priorityClassName: "high" } } } },
    { helmValues: { cilium: { dashboards: { enabled: true, namespace: "monitoring" } } } },
    { helmValues: { openbao: { global: { serverTelemetry: { prometheusOperator: true } } } } },
    { talosPatches: { all: [rotation] } },
  ])("%j stops a deployment, and a restore of the cluster names it", (overrides) => {
    const context = { stack: "main", settings: settings(overrides) };

    expect(pathsOf(overrides)).toHaveLength(1);
    expect(pathsOf(overrides, true)).toEqual([]);
    expect(unmetNeeds(context, { isNewCluster: true })).toEqual([expect.stringContaining("needs")]);
    expect(unmetNeeds(context, { isNewCluster: false })).toEqual([]);
  });

  it("is refused if a feature has switched on the metrics of the monitor", () => {
    const helmValues = { cilium: { prometheus: monitor } };
    expect(pathsOf({ helmValues, monitoring: {} })).toContain(
      "helmValues.cilium.prometheus.serviceMonitor.enabled",
    );
  });

  it("passes for a chart that the stack does not install", () => {
    const helmValues = { "hcloud-csi": { metrics: { enabled: true, ...monitor } } };
    expect(problemsOf({ ...exampleInput("one-vm"), helmValues })).toEqual([]);
    expect(problemsOf({ ...exampleInput("one-vps"), helmValues })).toHaveLength(1);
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
