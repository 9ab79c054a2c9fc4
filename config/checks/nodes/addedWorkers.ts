import { hasVendor, type Vendor, vendorOf } from "../../model/nodes/topology";
import { editFix } from "../../problems/fix";
import { formatValue, type Problem } from "../../problems/problem";
import type { NodeSettings } from "../../sections/settings";
import {
  type Check,
  type NodeAt,
  nodesOf,
  type PartialSettings,
  withoutWorkers,
} from "../common/check";

const firstOf: Readonly<Record<Vendor, string>> = {
  hetzner: "the first VPS",
  proxmox: "the first VM at Proxmox",
  nobody: "the first machine of your own",
};

function workerProblems(
  { path, node }: NodeAt<NodeSettings>,
  settings: PartialSettings,
): readonly Problem[] {
  const refuse = (key: string, value: unknown, ability: string): Problem => ({
    path: `${path}.${key}`,
    message: `only a node in settings.nodes can ${ability}, got ${formatValue(value)}`,
    ...editFix(`move ${node.name ?? "this node"} into settings.nodes`),
  });
  if (node.role === "controlplane")
    return [refuse("role", node.role, "be a control plane, which is a member of etcd's quorum")];
  if (node.site !== undefined && !hasVendor(settings, vendorOf(node))) {
    const ability = `be ${firstOf[vendorOf(node)]}, which decides the providers and the storage`;
    return [refuse("site", node.site, ability)];
  }
  if (node.quorumMember === true)
    return [refuse("quorumMember", true, "be a member of the quorum of Vault and Galera")];
  return [];
}

/** Refuses a TalosNode that would change the topology or another resource. */
export const addedWorkers: Check = (settings) =>
  nodesOf(settings)
    .slice(nodesOf(withoutWorkers(settings)).length)
    .flatMap((worker) => workerProblems(worker, settings));
