import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { pendingUpgrade } from "../../../components/hybridCluster/guards/changeGuard";
import { serverWarnings, vmWarnings } from "../../../components/talosNode/machines/machineStatus";
import { checkConnection } from "../../../components/talosNode/machines/movedVms";
import { vaultValues } from "../../../components/vault/values";
import { refusalOf, type RefusedKey } from "../../../config/sections/changeRules";
import { type JsonObject, objectAt, textAt } from "../../../base/json";
import { deployedStackOf } from "../../../config/deployed/changes/deployedSettings";
import {
  type DeployedStack,
  fixedResources,
  fixedSettingsOf,
  fixedSettingsAfterReplacement,
  fixedSettingWarnings,
  replacementProblems,
} from "../../../config/deployed/changes/fixedSettings";
import { protectedRemovals, removals } from "../../../config/deployed/changes/removals";
import {
  listedDeployedNodes,
  changeProblems,
  shapeProblems,
  shapeWarnings,
} from "../../../config/deployed/changes/shapeChanges";
import { unsealKeyAnnotation } from "../../../config/deployed/changes/unsealKey";
import { parsePath, type Problem } from "../../../config/problems/problem";
import { changesOf } from "../../../config/problems/untypedFix";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import type { Settings } from "../../../config/sections/settings";
import { parseSettings } from "../../../platform/stackFile/stackSettings";
import { features } from "../../../platform/features";
import { recordedReleases, recordedText } from "../../support/recordedState";
import { factsOf } from "../../support/runFacts";
import { stackSchemaOf } from "../../../platform/settings/schema";

type Edits = Readonly<Record<string, unknown>>;

/** A copy with other values at some paths. Undefined removes a key or an entry. */
function edited(settings: Settings, edits: Edits): Settings {
  const copy = JSON.parse(JSON.stringify(settings)) as Record<string | number, unknown>;
  for (const [path, value] of Object.entries(edits)) {
    const keys = [...parsePath(path)];
    const last = keys.pop() ?? "";
    const parent = keys.reduce((object, key) => (object[key] ??= {}) as typeof copy, copy);
    if (value !== undefined) parent[last] = value;
    else if (Array.isArray(parent)) parent.splice(Number(last), 1);
    else Reflect.deleteProperty(parent, last);
  }
  return copy as Settings;
}

const proxmox = "sites.home.proxmox";
const [worker, gpuNode] = ["talos-pve-worker-0", "talos-pve-gpu-0"];
const smallerDisk = { "nodes[0].serverType": "ccx13", "nodes[0].orderedOn": undefined };
const newVps = { name: "new", site: "vps", role: "controlplane", serverType: "cpx31" };

/** A refused change for each rule. `before` changes what the state says. */
const examples: Readonly<
  Record<
    Exclude<RefusedKey, `apps${string}` | `nodes[].machine${string}`>,
    { edits: Edits; before?: Edits }
  >
> = {
  "cluster.name": { edits: { "cluster.name": "other" } },
  "cluster.core": { edits: { "nodes[0]": newVps, "nodes[1]": { ...newVps, name: "other" } } },
  "cluster.apiThrough": { edits: { "nodes[5]": newVps, "cluster.apiThrough": newVps.name } },
  "nodes[].quorumMember": { edits: { "nodes[1].workloads": false } },
  "network.podCidr": { edits: { "network.podCidr": "10.200.0.0/16" } },
  "network.serviceCidr": { edits: { "network.serviceCidr": "10.112.0.0/12" } },
  "sites.vps.location": { edits: { "sites.vps.location": "ash" } },
  "sites.home.proxmox.node": { edits: { [`${proxmox}.node`]: "borealis" } },
  "sites.home.proxmox.bridge": { edits: { [`${proxmox}.bridge`]: "vmbr1" } },
  "sites.home.proxmox.vlanId": { edits: { [`${proxmox}.vlanId`]: 20 } },
  "sites.home.proxmox.diskDatastore": { edits: { [`${proxmox}.diskDatastore`]: "nvme" } },
  "sites.home.proxmox.volumeDatastore": { edits: { [`${proxmox}.volumeDatastore`]: "other" } },
  "sites.home.proxmox.moreVolumeDatastores": {
    before: { [`${proxmox}.moreVolumeDatastores.quick`]: "nvme" },
    edits: { [`${proxmox}.moreVolumeDatastores.quick`]: "other" },
  },
  "nodes[].site": { edits: { "nodes[4].site": "vps", "nodes[4].serverType": "cpx31" } },
  "nodes[].name": { edits: { "nodes[4]": undefined } },
  "nodes[].role": { edits: { "nodes[3].role": "controlplane" } },
  "nodes[].localPathGiB": { edits: { "nodes[2].localPathGiB": 10 } },
  "nodes[].diskEncryption": { edits: { "nodes[2].diskEncryption": true } },
  "nodes[].serverType": { edits: smallerDisk },
  "nodes[].location": { edits: { "nodes[1].location": "ash" } },
  "nodes[].primaryIpv4.id": {
    edits: { "nodes[0].primaryIpv4": { id: 7, address: "198.51.100.99" } },
  },
  "nodes[].primaryIpv4.address": { edits: { "nodes[0].primaryIpv4.address": "198.51.100.99" } },
  "nodes[].address": { edits: { "nodes[2].address": "192.168.20.99" } },
  "nodes[].host": { edits: { "nodes[3].host": "borealis" } },
  "nodes[].vmId": { edits: { "nodes[3].vmId": 2_999 } },
  "nodes[].systemDiskGiB": { edits: { "nodes[3].systemDiskGiB": 200 } },
  "nodes[].gpu": { edits: { "nodes[3].gpu": { pciPath: "0000:02:00" } } },
  "dns.zones[].name": { edits: { "dns.zones": [] } },
  "dns.versions.mariaDb": { edits: { "dns.versions.mariaDb": "11.4.9" } },
  "dns.externalDns.ownerId": { edits: { "dns.externalDns.ownerId": "other" } },
  "dns.databaseGiB": { edits: { "dns.databaseGiB": 8 } },
  "vault.flavor": { edits: { "vault.flavor": "vault" } },
  "vault.storage.backend": { edits: { "vault.storage": { backend: "postgresql", table: "a" } } },
  "vault.storage.sizeGiB": { edits: { "vault.storage.sizeGiB": 5 } },
  "vault.storage.table": {
    before: { "vault.storage.backend": "postgresql", "vault.storage.table": "a" },
    edits: { "vault.storage": { backend: "postgresql", table: "b" } },
  },
  "vault.unseal.keyNumber": {
    before: { "vault.unseal.keyNumber": 2 },
    edits: { "vault.unseal.keyNumber": 1 },
  },
  "vault.external.url": {
    edits: { "vault.external": { url: "https://bao.example.org", mount: "services" } },
  },
  "inference.hostname": { edits: { "inference.hostname": undefined } },
  "inference.gpuStack": { edits: { "inference.gpuStack": "gpu-operator" } },
  "inference.volumeGiB": { edits: { "inference.volumeGiB": 50 } },
};

it("has an example for every refusal but those of applications and existing machines, which have their own tests", () => {
  const { changeRules } = stackSchemaOf();
  const refused = Object.keys(changeRules).filter((key) => changeRules[key]?.refusal);
  expect(refused.filter((key) => !(key in examples) && !key.includes(".machine"))).toEqual([
    "apps[].site",
    "apps[].volumes",
    "apps[].datastores",
  ]);
});

describe.each(recordedReleases)("a cluster that %s deployed", (release) => {
  const recorded = (name: string): string => recordedText(release, name);
  const running = parseSettings(
    recorded("Pulumi.prod.yaml"),
    "prod",
    undefined,
    undefined,
    features,
  );
  const { resources } = (
    JSON.parse(recorded("state.json")) as {
      deployment: { resources: readonly (JsonObject & { urn: string; protect?: boolean })[] };
    }
  ).deployment;
  const stackOf = (all: typeof resources): Required<DeployedStack> =>
    deployedStackOf(Object.fromEntries(all.map((one) => [one.urn, one])));
  const deployed = stackOf(resources);
  const protectedUrns = new Set(resources.filter(({ protect }) => protect).map(({ urn }) => urn));

  const problemsOf = (settings: Settings, stack: DeployedStack = deployed): readonly Problem[] => [
    ...changeProblems(settings, stack),
    ...protectedRemovals(removals(settings, stack), protectedUrns),
  ];
  const refused = (edits: Edits, stack?: DeployedStack): readonly string[] =>
    problemsOf(edited(running, edits), stack).map(({ path }) => path);
  /** The state after a refresh has found other values on some nodes. */
  const refreshed = (values: object, ...names: readonly string[]): DeployedStack => ({
    ...deployed,
    nodes: deployed.nodes.map((node) =>
      names.includes(node.name) ? { ...node, ...values } : node,
    ),
  });
  const vms = ["talos-pve-cp-0", worker, gpuNode];

  it("accepts another host for a VM that is there, or that HA migrates", () => {
    const moved = { "nodes[3].host": "borealis" };
    expect(refused(moved, refreshed({ host: "borealis" }, worker))).toEqual([]);
    expect(refused({ "nodes[3].host": "atlas" }, refreshed({ host: "borealis" }, worker))).toEqual(
      [],
    );
    const withHa = { ...moved, [`${proxmox}.ha`]: true };
    expect(refused(withHa)).toEqual([]);
    expect(refused({ ...withHa, "nodes[4].host": "borealis" })).toEqual(["nodes[4].host"]);
  });

  it("only asks for a refresh of a VM that HA has moved", async () => {
    const found = [{ vmId: 2_201, nodeName: "borealis" }];
    const context = { proxmoxNode: "atlas", stack: "prod", ha: true };
    expect(vmWarnings(deployed.nodes, found, context)).toEqual([
      expect.stringMatching(
        /has moved from atlas to borealis.*--target '\*\*:VmLegacy::talos-pve-worker-0'$/,
      ),
    ]);
    expect(await factsOf(() => vmWarnings(deployed.nodes, found, context))).toEqual([
      { movedVm: "talos-pve-worker-0" },
    ]);
    const { nodes = [] } = refreshed({ host: "borealis" }, worker);
    expect(vmWarnings(nodes, found, context)).toEqual([]);
  });

  it("warns of another discovery service", () => {
    const changed = edited(running, { "cluster.discoveryEndpoint": "https://own.example.org/" });
    expect(fixedSettingWarnings(changed, deployed)).toEqual([
      expect.stringMatching(/^hybrid:cluster.discoveryEndpoint: changes.*with talosctl first/),
    ]);
  });

  it("accepts its stack file without a warning", () => {
    expect(deployed.nodes).toHaveLength(running.nodes.length);
    expect(problemsOf(running)).toEqual([]);
    expect(fixedSettingWarnings(running, deployed)).toEqual([]);
    expect(shapeWarnings(running, deployed)).toEqual([]);
    expect(pendingUpgrade(running, deployed.nodes, "prod")).toBeUndefined();
  });

  it.each(Object.entries(examples))("refuses %s with a fix that passes", (key, example) => {
    const fixedSettings = { ...deployed.fixedSettings, ...example.before } as Record<
      string,
      string
    >;
    const stack = { ...deployed, fixedSettings };
    const settings = edited(running, example.edits);
    const problems = problemsOf(settings, stack);
    const { reason } = refusalOf(key as RefusedKey);
    expect(problems.map(({ message }) => message).join()).toContain(`${reason}.\n    to change it`);
    const commands = problems.flatMap(({ fix }) => changesOf(fix));
    const fixed = edited(
      settings,
      Object.fromEntries(commands.map((one) => [one.path, one.value])),
    );
    const byHand = problems.filter(({ fix }) => fix.startsWith("in the stack file, restore"));
    expect(problemsOf(fixed, stack)).toEqual(byHand);
  });

  it.each([
    ["the next key", 1, 1, 2, undefined],
    ["a skipped key, without a record of the rollout", 1, undefined, 3, 2],
    ["a second rotation, without a record of the first", 2, undefined, 3, 2],
    ["a second rotation after a failed rollout", 2, 1, 3, 2],
    ["the repetition of that rollout", 2, 1, 2, undefined],
    ["a second rotation after a complete rollout", 2, 2, 3, undefined],
  ])("unseal key: %s", (_, newest, rolledOut, wanted, fix) => {
    const key = "vault.unseal.keyNumber";
    const numbered = (number: number): Settings => edited(running, { [key]: number });
    const annotations = rolledOut ? { [unsealKeyAnnotation]: String(rolledOut) } : {};
    const values = vaultValues(numbered(newest)) as unknown as JsonObject;
    const { usedUnsealKey } = deployedStackOf({
      "hybrid:Vault$v3:Release::vault-members": { outputs: { values } },
      "hybrid:Vault$v1:ConfigMap::vault-rollout": { outputs: { metadata: { annotations } } },
    });
    const fixedSettings = { ...deployed.fixedSettings, [key]: newest };
    const problems = problemsOf(numbered(wanted), { ...deployed, fixedSettings, usedUnsealKey });
    const fixes = problems.flatMap((problem) => changesOf(problem.fix));
    expect(fixes).toMatchObject(fix ? [{ path: key, value: fix }] : []);
  });

  it("accepts every change before the first deployment", () => {
    const empty = deployedStackOf({});
    expect(Object.values(examples).flatMap(({ edits }) => refused(edits, empty))).toEqual([]);
  });

  it("compares a server type with the real disk, which a larger type has not grown", () => {
    const [problem] = problemsOf(edited(running, smallerDisk));
    expect(problem?.message).toContain('disk of 160 GB, got "ccx13" with 80 GB');
    expect(problem?.message).toContain("large enough: cpx31, cpx41, cpx51, ccx23, ccx33");
    expect(refused(smallerDisk, refreshed({ diskGiB: 80 }, "talos-vps-cp-0"))).toEqual([]);
    expect(refused({ ...smallerDisk, "nodes[0].serverType": "ccx23" })).toEqual([]);
  });

  it("accepts a VLAN or a host once the VMs are there", () => {
    const [vlan, host] = [{ [`${proxmox}.vlanId`]: 20 }, { [`${proxmox}.node`]: "borealis" }];
    expect(refused(vlan, refreshed({ vlanId: 20 }, ...vms))).toEqual([]);
    expect(refused(host, refreshed({ host: "borealis" }, ...vms))).toEqual([]);
    for (const [edits, values] of [
      [vlan, { vlanId: 20 }],
      [host, { host: "borealis" }],
    ] as const) {
      const [problem] = problemsOf(edited(running, edits), refreshed(values, worker));
      expect(problem?.fix).toMatch(/^finish these steps for .*talos-pve-gpu-0/);
    }
  });

  it("accepts one VM that was migrated or moved to another VLAN by hand", () => {
    expect(refused({}, refreshed({ host: "borealis" }, worker))).toEqual([]);
    expect(refused({}, refreshed({ vlanId: 20 }, worker))).toEqual([]);
  });

  /** The state with other outputs of the resource of a node. */
  const withOutputs = (type: string, name: string, outputs: JsonObject): DeployedStack =>
    stackOf(
      resources.map((one) =>
        one.urn.endsWith(`${type}::${name}`)
          ? { ...one, outputs: { ...objectAt(one, "outputs"), ...outputs } }
          : one,
      ),
    );

  it("accepts a stopped VM that a killed run has left with the size of its image", () => {
    const disks = [{ interface: "scsi0", size: 5 }];
    const vm = (started: boolean): DeployedStack =>
      withOutputs(resourceType.homeVm, worker, { disks, started });
    expect(refused({}, vm(false))).toEqual([]);
    expect(refused({}, vm(true))).toEqual(["nodes[3].systemDiskGiB"]);
  });

  it("compares an adopted primary IP with the server, which may be imported or new", () => {
    const primaryIpv4 = { id: 7, address: "198.51.100.99" };
    const adopting = (outputs: JsonObject, id = primaryIpv4.id): readonly string[] => {
      const stack = withOutputs(resourceType.server, "talos-vps-cp-0", outputs);
      const nodes = (stack.nodes ?? []).map((node) => ({ ...node, ownsPrimaryIp: false }));
      const edits = { "nodes[0].primaryIpv4": { ...primaryIpv4, id } };
      return refused(edits, { ...stack, nodes }).filter((path) => path.startsWith("nodes[0]"));
    };
    const imported = { ipv4Address: primaryIpv4.address, publicNets: [] };
    const created = { ...imported, publicNets: [{ ipv4: primaryIpv4.id }] };
    expect(adopting(imported)).toEqual([]);
    expect(adopting(created)).toEqual([]);
    expect(adopting(created, 8)).toEqual(["nodes[0].primaryIpv4"]);
    expect(adopting({ publicNets: [] })).toEqual(["nodes[0].primaryIpv4"]);
  });

  it("does not take a volume of talosPatches on another disk for localPathGiB", () => {
    const provisioning = { diskSelector: { match: "!system_disk" }, maxSize: "500GiB" };
    const patch = JSON.stringify({ kind: "UserVolumeConfig", name: "local-path", provisioning });
    const own = deployed.nodes.find(({ name }) => name === gpuNode)?.patches ?? [];
    const others = own.filter((one) => textAt(one, "kind") !== "UserVolumeConfig");
    const configPatches = [...others.map((one) => JSON.stringify(one)), patch];
    const stack = withOutputs(resourceType.configurationApply, gpuNode, { configPatches });
    expect(refused({ "nodes[4].localPathGiB": 0 }, stack)).toEqual([]);
  });

  it("leaves a node alone that the owner's code creates below the cluster", () => {
    const own = resources
      .filter(({ urn }) => urn.endsWith(`::${gpuNode}`))
      .map((one) => ({ ...one, urn: one.urn.replace(gpuNode, "extra") }));
    const stack = stackOf([...resources, ...own]);
    expect(removals(running, stack)).toEqual([]);
    const generatedConfiguration = "image: ghcr.io/siderolabs/kubelet:v1.20.0";
    const nodes = stack.nodes.map((node) =>
      node.name === "extra" ? { ...node, generatedConfiguration } : node,
    );
    expect(pendingUpgrade(running, nodes, "prod")).toBeUndefined();
  });

  it.each([
    ["talos-vps-cp-0", []],
    ["elsewhere", ["nodes"]],
    ["talos-vps-cp-0, talos-vps-cp-1, elsewhere", []],
    ["talos-vps-cp-0, elsewhere, far", ["nodes"]],
  ])("needs a majority of the Vault pods on %s to stay", (members, paths) => {
    const fixedSettings = { ...deployed.fixedSettings, "nodes.quorumMember": members };
    expect(refused({}, { ...deployed, fixedSettings })).toEqual(paths);
  });

  it("refuses the removal of home once, for its VMs and its CSI driver", () => {
    const nodes = running.nodes.filter(({ site }) => site === "vps");
    const [problem, ...others] = protectedRemovals(
      removals({ ...running, nodes }, deployed),
      protectedUrns,
    );
    expect(others).toEqual([]);
    expect(problem?.message).toContain("nodes.md#continue-without-home");
    for (const name of [...vms, "storage-proxmox"]) expect(problem?.message).toContain(`${name}'`);
  });

  /** The state without the server or VM of these nodes, as a refresh leaves it. */
  const afterLossOf = (...names: readonly string[]): DeployedStack => ({
    ...deployed,
    nodes: deployed.nodes.filter(({ name }) => !names.includes(name)),
  });
  const messagesOf = (settings: Settings, stack: DeployedStack): readonly string[] =>
    shapeProblems(settings, stack).map(({ message, fix }) => `${message} ${fix}`);

  it.each([[[]], [[worker]], [["talos-vps-cp-0", "talos-vps-cp-1"]]])(
    "refuses another core site, with the lost nodes %j",
    (lost: readonly string[]) => {
      expect(messagesOf(edited(running, { "cluster.core": "home" }), afterLossOf(...lost))).toEqual(
        [expect.stringContaining("cannot move its core to site home")],
      );
    },
  );

  describe("with its core at home", () => {
    const nodes = running.nodes.filter(({ site }) => site === "home");
    const home = { ...running, nodes };
    const vpsWorker = { ...newVps, name: "talos-vps-cp-0", role: "worker" };
    const withVps = (node: object): Settings =>
      edited(home, { "nodes[3]": node, "cluster.core": "home" });
    /** The state of an update with these settings, after a refresh has removed all VPS. */
    const stateOf = (settings: Settings): DeployedStack => ({
      fixedSettings: {},
      urns: deployed.urns,
      nodes: deployed.nodes.filter(({ site }) => site === "home"),
      listedNodes: settings.nodes.map(({ name }) => name),
      listedRoles: settings.nodes,
    });

    it("accepts a worker as the first VPS, and warns once that the Gateway moves", () => {
      const entry = withVps(vpsWorker);
      expect(messagesOf(entry, stateOf(home))).toEqual([]);
      expect(shapeWarnings(entry, stateOf(home))).toEqual([
        expect.stringContaining("the Gateway moves to talos-vps-cp-0"),
      ]);
      expect(shapeWarnings(entry, stateOf(entry))).toEqual([]);
    });

    it("warns of the keys that still describe the entry at home", () => {
      const { dns, gateway, ...others } = withVps(vpsWorker);
      const entry = {
        ...others,
        dns: { ...dns, target: "203.0.113.9" },
        gateway: { ...gateway, proxy: { hops: 1, tls: true } },
      };
      expect(shapeWarnings(entry, stateOf(home)).slice(1)).toEqual([
        expect.stringContaining('hybrid:dns.target: the records still point to "203.0.113.9"'),
        expect.stringContaining("hybrid:gateway.proxy: clients in the internet can forge"),
      ]);
      expect(shapeWarnings(entry, stateOf(entry))).toEqual([]);
    });

    it("refuses a control plane as the first VPS", () => {
      expect(messagesOf(withVps(newVps), stateOf(home))).toEqual([
        expect.stringContaining("give each VPS 'role: worker'"),
      ]);
    });

    it("refuses the removal of the last VPS, also of a lost one", () => {
      expect(messagesOf(home, stateOf(withVps(vpsWorker)))).toEqual([
        expect.stringContaining("cannot lose its last VPS"),
      ]);
    });

    it("accepts the removal of a first VPS that has never joined", () => {
      expect(messagesOf(home, stateOf(withVps({ ...vpsWorker, name: "new" })))).toEqual([]);
    });
  });

  describe("if its growth from one node has failed", () => {
    const [first, added] = ["talos-vps-cp-0", "talos-vps-cp-1"];
    const reverted = { ...running, nodes: running.nodes.filter(({ name }) => name === first) };
    const oldOutputs = {
      nodes: [{ name: first, site: "vps", role: "controlplane" }],
      fixedSettings: { "nodes.quorumMember": first },
    };
    // The other nodes stand for those of the owner's code.
    const failed = stackOf(
      resources.map((one) => {
        if (one["type"] === "pulumi:pulumi:Stack") return { ...one, outputs: oldOutputs };
        if (one["type"] !== resourceType.talosNode) return one;
        const isInStackFile = one.urn.endsWith(`::${added}`);
        return { ...one, outputs: { ...objectAt(one, "outputs"), isInStackFile } };
      }),
    );

    it("refuses the removal of a node that has joined, and asks etcd about it", () => {
      const found = removals(reverted, failed).map((removal) => removal.found);
      expect(found.filter((text) => text.includes("has the node"))).toEqual([
        expect.stringContaining(added),
      ]);
      expect(listedDeployedNodes(failed).map(({ name }) => name)).toEqual([first, added]);
    });

    it("refuses one node for a Vault that already has three pods", () => {
      expect(messagesOf(reverted, failed)).toEqual([
        expect.stringContaining("Vault cannot go back to one node"),
      ]);
    });

    it("accepts one node for a Vault that still has one pod", () => {
      const values = vaultValues(reverted);
      const ahead = { fixedSettings: fixedSettingsOf(running) };
      const state = resources.map((one) => {
        if (one["type"] === "pulumi:pulumi:Stack") return { ...one, outputs: ahead };
        return fixedResources.vaultServers.test(one.urn)
          ? { ...one, outputs: { ...objectAt(one, "outputs"), values } }
          : one;
      });
      expect(
        messagesOf(reverted, stackOf(JSON.parse(JSON.stringify(state)) as typeof resources)),
      ).toEqual([]);
    });
  });

  it("accepts the VPS that a refresh has found lost", () => {
    const nodes = deployed.nodes.filter(({ site }) => site === "home");
    expect(shapeProblems(running, { ...deployed, nodes })).toEqual([]);
  });

  it("keeps a feature at its site when the first home worker changes the default", () => {
    const nodes = deployed.nodes.filter(({ name }) => name !== worker);
    const stack: Required<DeployedStack> = {
      ...deployed,
      nodes,
      listedNodes: nodes.map(({ name }) => name),
      urns: [...deployed.urns, "urn:pulumi:prod::hybrid::hybrid:feature:gitops::gitops"],
      fixedSettings: { ...deployed.fixedSettings, "gitops.site": "vps" },
    };
    const changes = (followsBulkSite: boolean, state = stack, value = "vps") => {
      const fixedSettings = [{ path: "site", value, reason: "", steps: "" }];
      const plan = { followsBulkSite, fixedSettings };
      const features = [{ key: "gitops", title: "", own: {}, plan }];
      return changeProblems({ ...running, features }, state).flatMap(({ fix }) => changesOf(fix));
    };
    expect(changes(true)).toMatchObject([{ path: "gitops.site", value: "vps" }]);
    // A site that is also a fixed setting is reported once.
    expect(changes(true, stack, "home")).toEqual(changes(true));
    expect(changes(false)).toEqual([]);
    // The worker is not new, but lost.
    expect(changes(true, { ...stack, listedNodes: deployed.listedNodes })).toEqual([]);
    expect(shapeWarnings(running, stack)).toEqual([expect.stringContaining("move to site home")]);
  });

  it("refuses a new name for a VM, whose id is still in use", () => {
    expect(refused({ "nodes[3].name": "renamed" })).toEqual(["nodes[3].name", "nodes"]);
  });

  it("accepts a removal after the steps of its message", () => {
    const removed = removals(edited(running, { "nodes[1]": undefined }), deployed);
    const [problem] = protectedRemovals(removed, protectedUrns);
    const named = [...(problem?.message ?? "").matchAll(/'(urn:.*?)'/g)].map(([, urn = ""]) => urn);
    expect(named.map((urn) => urn.split("::").at(-1)).toSorted()).toEqual([
      "talos-vps-cp-1",
      "talos-vps-cp-1-ipv4",
    ]);
    const left = [...protectedUrns].filter((urn) => !named.includes(urn));
    expect(protectedRemovals(removed, new Set(left))).toEqual([]);
  });

  it.each([
    ["cluster.talosVersion", "v1.14.0", "Fix: hybrid upgrade --stack prod"],
    ["cluster.talosVersion", "v1.11.0", "cannot go back"],
  ])("leaves %s %s to the upgrade command", (key, version, message) => {
    const settings = edited(running, { [key]: version });
    expect(pendingUpgrade(settings, deployed.nodes, "prod")).toContain(message);
  });

  it("accepts the old Kubernetes version after an abandoned upgrade has held the kubelets", () => {
    const kubelet = (version: string): string => `ghcr.io/siderolabs/kubelet:${version}`;
    const generatedConfiguration = `image: ${kubelet("v1.37.0")}`;
    const upgraded = deployed.nodes.map((node) => ({ ...node, generatedConfiguration }));
    expect(pendingUpgrade(running, upgraded, "prod")).toContain("cannot go back");
    const hold = { machine: { kubelet: { image: kubelet(running.cluster.kubernetesVersion) } } };
    const held = upgraded.map((node) => ({ ...node, patches: [...node.patches, hold] }));
    expect(pendingUpgrade(running, held, "prod")).toBeUndefined();
  });

  it("warns of another key of the seal", () => {
    const vaultConfiguration = 'seal "transit" {\n  key_name = "old"\n  mount_path = "transit/"\n}';
    const fixedSettings = { ...deployed.fixedSettings, "vault.unseal.by": "transit" };
    const warnings = (keyName: string): readonly string[] =>
      fixedSettingWarnings(
        edited(running, { "vault.unseal": { by: "transit", mountPath: "transit", keyName } }),
        { ...deployed, fixedSettings, vaultConfiguration },
      );
    expect(warnings("old")).toEqual([]);
    expect(warnings("new")).toEqual([expect.stringMatching(/unseal.keyName.*migrate the seal/)]);
  });

  describe("in a run that replaces a node", () => {
    const blocking = (edits: Edits, name: string): readonly string[] =>
      replacementProblems(edited(running, edits), deployed, name).map(({ path }) => path);
    const named = Object.entries(examples).filter(([key]) =>
      /replace-node STACK|replace each VM/.test(refusalOf(key as RefusedKey).steps),
    );

    it.each(named)("accepts %s, whose steps name the command", (_, { edits }) => {
      expect(running.nodes.flatMap(({ name }) => blocking(edits, name))).toEqual([]);
    });

    it("refuses only what would reach that node", () => {
      const edits = { "nodes[3].vmId": 2_999, "network.podCidr": "10.200.0.0/16" };
      expect(blocking(edits, worker)).toEqual(["network.podCidr", "nodes[3].vmId"]);
      expect(blocking({ "nodes[3].vmId": 2_999, "vault.flavor": "vault" }, gpuNode)).toEqual([]);
    });

    it("keeps the output of a service, so that the next run still refuses its change", () => {
      const settings = edited(running, { "vault.flavor": "vault" });
      expect(fixedSettingsAfterReplacement(settings, deployed)["vault.flavor"]).toBe("openbao");
    });
  });

  it("names its servers that are off, and no others", () => {
    const servers = [
      { name: "talos-vps-cp-0", status: "off" },
      { name: "talos-vps-cp-1", status: "running" },
      { name: "foreign", status: "off" },
    ];
    expect(serverWarnings(deployed.nodes, servers)).toEqual([
      expect.stringContaining("Fix: hcloud server poweron talos-vps-cp-0"),
    ]);
  });

  it("names its VMs that are stopped or migrated, and no others", () => {
    const found = [
      { vmId: 2_101, nodeName: "atlas", status: "running" },
      { vmId: 2_201, nodeName: "atlas", status: "stopped" },
      { vmId: 2_202, nodeName: "borealis", status: "running" },
      { vmId: 100, nodeName: "atlas", status: "stopped" },
    ];
    const warnings = vmWarnings(deployed.nodes, found, { proxmoxNode: "atlas", stack: "prod" });
    expect(warnings.toSorted()).toEqual([
      expect.stringMatching(/gpu-0: the VM is on borealis.*pulumi refresh --stack prod/),
      expect.stringMatching(/worker-0: the VM is switched off.*qm start 2201/),
    ]);
  });
});

it("reports a Proxmox endpoint that accepts no connection", async () => {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  await expect(checkConnection(endpoint)).resolves.toBeUndefined();
  await once(server.close(), "close");
  await expect(checkConnection(endpoint)).rejects.toThrow("ECONNREFUSED");
});
