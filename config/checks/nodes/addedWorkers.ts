import { textAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { hasVendor, hostOf, topologyOf, type Vendor, vendorOf } from "../../model/nodes/topology";
import { volumesGiBOf } from "../../model/storage/volumeClasses";
import type { Finding } from "../../problems/finding";
import { editFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import type { NodeSettings } from "../../sections/settings";
import type { ValidParts } from "../../sections/values/validParts";
import {
  type Check,
  type NodeAt,
  nodesOf,
  type PartialSettings,
  vpsNodesOf,
  withoutWorkers,
} from "../common/check";

/** A key of a node whose value would change the topology or another resource. */
interface ListedKey {
  readonly key: string;
  readonly value: unknown;
  /** Completes "only a node in settings.nodes can". */
  readonly ability: string;
}

const firstOf: Readonly<Record<Vendor, string>> = {
  hetzner: "the first VPS",
  proxmox: "the first VM at Proxmox",
  nobody: "the first machine of your own",
};

/** The program cannot create such a worker. */
function impossibleKey(
  node: ValidParts<NodeSettings>,
  settings: PartialSettings,
): ListedKey | undefined {
  if (node.role === "controlplane")
    return { key: "role", value: node.role, ability: "be a member of the quorum of etcd" };
  const vendor = vendorOf(node);
  if (hasVendor(settings, vendor)) return undefined;
  const ability = `be ${firstOf[vendor]}, which decides the providers, the network and the storage`;
  return { key: "site", value: node.site, ability };
}

/** The StorageClasses have the nodes, hosts and locations of the settings. */
function storageKeys(node: ValidParts<NodeSettings>, settings: PartialSettings): ListedKey[] {
  const keys: ListedKey[] = [];
  if (node.localPathGiB) {
    const ability = "have local-path volumes, as the members of the quorum of Vault and Galera do";
    keys.push({ key: "localPathGiB", value: node.localPathGiB, ability });
  }
  if (node.site === "vps") {
    const ofSite = settings.sites?.vps?.location;
    const isElsewhere = ({ location = ofSite }: typeof node): boolean => location !== ofSite;
    const listed = vpsNodesOf(withoutWorkers(settings));
    if (isElsewhere(node) && !listed.some((other) => isElsewhere(other.node))) {
      const ability = `be the first VPS outside of ${ofSite ?? ""}, which changes Hetzner's CSI driver`;
      keys.push({ key: "location", value: node.location, ability });
    }
  } else if (node.site === "home" && node.machine !== undefined) {
    const key = node.machine.dataDisk === undefined ? "volumesGiB" : "dataDisk";
    const ability = "have volumes on its own disks";
    if (volumesGiBOf(node) > 0)
      keys.push({ key: `machine.${key}`, value: node.machine[key], ability });
  } else {
    const host = hostOf(node, settings.sites) ?? "";
    const ability = "be the first VM on a Proxmox host, which needs boot images and volumes there";
    if (!topologyOf(settings).hosts.includes(host))
      keys.push({ key: "host", value: host, ability });
  }
  return keys;
}

function workerProblems(
  { path, node }: NodeAt<NodeSettings>,
  settings: PartialSettings,
): readonly Problem[] {
  const refuse = ({ key, value, ability }: ListedKey, finding?: Finding): Problem => ({
    path: `${path}.${key}`,
    message: `only a node in settings.nodes can ${ability}, got ${formatValue(value)}`,
    ...editFix(
      `move ${node.name ?? ""} into settings.nodes${finding ? `, or remove '${key}'` : ""}`,
    ),
    ...(finding && { finding }),
  });
  const impossible = impossibleKey(node, settings);
  if (impossible !== undefined) return [refuse(impossible)];

  const name = "added-workers-change-no-other-resource";
  if (node.quorumMember === true) {
    const ability = "be a member of the quorum of Vault and Galera";
    return [refuse({ key: "quorumMember", value: true, ability }, { name })];
  }
  // A running node cannot change these keys.
  const finding: Finding = {
    name,
    isCreated: (resource) =>
      textAt(resource, "type") === resourceType.talosNode &&
      textAt(resource, "outputs", "hostname") === node.name,
  };
  return storageKeys(node, settings).map((key) => refuse(key, finding));
}

/** Refuses a TalosNode that would change the topology or another resource. */
export const addedWorkers: Check = (settings) =>
  nodesOf(settings)
    .slice(nodesOf(withoutWorkers(settings)).length)
    .flatMap((worker) => workerProblems(worker, settings));
