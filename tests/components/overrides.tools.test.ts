import { parseAllDocuments } from "yaml";
import { nodeConfiguration } from "../../cli/deploy/render/nodeConfiguration";
import { patchedValues } from "../../components/shared/overrides/report";
import { identityOf } from "../../components/shared/overrides/talosMerge";
import { nodeDocuments } from "../../components/talosNode/machineConfig/machineDocuments";
import { isRecord } from "../../base/values";
import { clusterMtu } from "../../config/model/network/mtuChain";
import { generatorContract } from "../../config/model/nodes/talosLibrary";
import type { Settings } from "../../config/sections/settings";
import { generateConfiguration, generateSecrets } from "../../simulation/talos/talosctl";
import { prodNodes, settings } from "../support/settings";

/* The comparison of patches against the merge of Talos's own library. */

type Patch = Record<string, unknown>;

const node = prodNodes.vpsCp0;
const withPatches = (...all: readonly Patch[]): Settings =>
  settings(all.length === 0 ? {} : { talosPatches: { all: [...all] } });

function linesFor(...patches: readonly Patch[]): readonly string[] {
  const own = withPatches(...patches);
  const documents = nodeDocuments(own, node, clusterMtu(own.sites));
  return patchedValues(own, node, documents).map(({ line }) => line);
}

let secrets = "";
beforeAll(async () => {
  secrets = await generateSecrets("v1.6.0");
});

/** Each value of the merged config with its path. The items of a list share one. */
async function mergedValues(...patches: readonly Patch[]): Promise<readonly string[]> {
  const own = withPatches(...patches);
  const text = await generateConfiguration({
    clusterName: own.cluster.name,
    endpoint: "https://localhost:6443",
    secrets,
    role: node.role,
    talosVersion: generatorContract,
    kubernetesVersion: own.cluster.kubernetesVersion,
    hasDocs: false,
    hasExamples: false,
    patches: nodeConfiguration(own, own.nodes[0] ?? node).split(/^---\n/m),
  });
  const leaves = (value: unknown, path: string): readonly string[] => {
    if (Array.isArray(value)) return value.map((item) => `${path}=${JSON.stringify(item)}`);
    if (!isRecord(value)) return [`${path}=${JSON.stringify(value)}`];
    return Object.entries(value).flatMap(([key, child]) => leaves(child, `${path}.${key}`));
  };
  return parseAllDocuments(text).flatMap((document) => {
    const value = document.toJS() as Patch;
    return leaves(value, identityOf(value));
  });
}

const typed = (kind: string, fields: Patch): Patch => ({ apiVersion: "v1alpha1", kind, ...fields });

it.each<[Patch, readonly string[]]>([
  [{ machine: { sysctls: { "vm.swappiness": "1" }, certSANs: ["a.example.org"] } }, []],
  [{ cluster: { proxy: { disabled: true }, network: { cni: { name: "" } } } }, []],
  [typed("KubeSpanConfig", { filters: { endpoints: ["!10.9.0.0/16"] } }), []],
  [
    typed("KubeSpanConfig", { allowDownPeerBypass: true }),
    ["KubeSpanConfig allowDownPeerBypass replaces false"],
  ],
  [{ cluster: { proxy: { disabled: false } } }, ["cluster.proxy.disabled replaces true"]],
  [
    { cluster: { network: { podSubnets: ["10.42.0.0/16"] } } },
    ['cluster.network.podSubnets loses "10.244.0.0/16"'],
  ],
  [
    { cluster: { apiServer: { admissionControl: { $patch: "delete" } } } },
    [`cluster.apiServer.admissionControl removes [{"name":"PodSecurity"},{"name":"ResourceQuota"`],
  ],
  [{ cluster: { secret: "dGhlaXJz" } }, ["cluster.secret replaces a key of the cluster"]],
  [
    { machine: { features: { hostDNS: { enabled: true, forwardKubeDNSToHost: false } } } },
    ["machine.features.hostDNS.forwardKubeDNSToHost replaces true"],
  ],
  [
    { cluster: { network: { dnsDomain: "lab.local" } } },
    ['cluster.network.dnsDomain replaces "cluster.local"'],
  ],
  [
    { machine: { kubelet: { image: "example.org/kubelet:v1" } } },
    ['machine.kubelet.image replaces "ghcr.io/siderolabs/kubelet:v1.'],
  ],
  [
    typed("OOMConfig", { sampleInterval: "1s" }),
    ["OOMConfig triggerExpression removes", "OOMConfig cgroupRankingExpression removes"],
  ],
  [
    typed("UserVolumeConfig", { name: "local-path", provisioning: { grow: true } }),
    [
      "UserVolumeConfig local-path provisioning.diskSelector removes",
      "UserVolumeConfig local-path provisioning.minSize removes",
    ],
  ],
  [typed("VolumeConfig", { name: "EPHEMERAL", provisioning: { minSize: "4GiB" } }), []],
  [
    typed("UserVolumeConfig", { name: "local-path", $patch: "delete" }),
    ["UserVolumeConfig local-path removes"],
  ],
])("the patch %j has the lines %j, and Talos loses just those values", async (patch, starts) => {
  const [before, after] = await Promise.all([mergedValues(), mergedValues(patch)]);
  const lost = before.filter((value) => !after.includes(value));
  const fields = starts.map((start) =>
    start.split(/ (replaces|removes|loses)/)[0]?.replace(/ (?=\S+\.|[a-z]+[A-Z])/, "."),
  );

  expect(linesFor(patch)).toEqual(
    starts.map(
      (start) => expect.stringContaining(`hybrid:talosPatches.all[0]: ${start}`) as unknown,
    ),
  );
  expect([
    ...new Set(lost.map((value) => fields.find((field = "") => value.includes(field)))),
  ]).toEqual(expect.arrayContaining(fields));
  expect(lost.filter((value) => !fields.some((field = "") => value.includes(field)))).toEqual([]);
});

it("names nothing if a later patch restores our value", () => {
  const proxy = (disabled: boolean): Patch => ({ cluster: { proxy: { disabled } } });
  expect(linesFor(proxy(false), proxy(true))).toEqual([]);
});
