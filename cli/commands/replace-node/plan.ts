import {
  type ClusterStatus,
  clusterStatus,
} from "../../../components/talosNode/gate/clusterStatus";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { PersistentVolume, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { topologyOf, vendorOf } from "../../../config/model/nodes/topology";
import { machineStorageClass } from "../../../config/model/storage/volumeClasses";
import type { NodeContext } from "../../deploy/nodes/context";
import { healthProblems } from "../../deploy/nodes/health";
import { isResponding } from "../../deploy/nodes/liveness";
import { needsGpuConsent } from "../../../config/model/nodes/labels";
import {
  describeVolume,
  isRecoverable,
  type LocalVolume,
  localVolumes,
} from "../../deploy/nodes/volumes";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { type MachinePlan, planMachine } from "./ownMachine";
import type { ReplaceOptions } from "./switches";

/** A node before its replacement, and the rest of its cluster. */
export interface ReplacementPlan {
  readonly node: DeployedNode;
  /** The stack file can give a VM another address. */
  readonly newAddress?: string | undefined;
  /** Whether it can be drained, and can leave etcd by itself. */
  readonly responds: boolean;
  /** Whether clients reach the cluster through no other node. */
  readonly isOnlyEntry?: boolean;
  /** Of an existing machine. */
  readonly machine?: MachinePlan | undefined;
  readonly volumes: readonly LocalVolume[];
  readonly etcd: ClusterStatus;
  readonly otherProblems: readonly string[];
}

export async function volumesOn(
  { cluster, settings }: NodeContext,
  nodeName: string,
  machine?: MachinePlan,
): Promise<readonly LocalVolume[]> {
  const isKept = (volume: PersistentVolume): boolean =>
    machine?.keepsVolumes === true && volume.spec?.storageClassName === machineStorageClass;
  const volumes: readonly PersistentVolume[] = await cluster.list("/api/v1/persistentvolumes");
  const pods: readonly Pod[] = await cluster.list("/api/v1/pods");
  const hasReplicas = topologyOf(settings).quorum.length > 1;
  return localVolumes(
    nodeName,
    volumes.filter((volume) => !isKept(volume)),
    pods,
    hasReplicas,
  );
}

/** The address of the new server or VM. */
export function addressAfter({ settings }: NodeContext, { name, address }: DeployedNode): string {
  const entry = allNodes(settings).find((candidate) => candidate.name === name);
  return entry?.site === "home" ? entry.address : address;
}

export async function planReplacement(
  context: NodeContext,
  node: DeployedNode,
  { lost }: ReplaceOptions,
): Promise<ReplacementPlan> {
  const { clients, controlPlanes } = context;
  const responds = !lost && (await isResponding(context, node));
  const machine = await planMachine(context, node.name);
  const [volumes, etcd, otherProblems] = await Promise.all([
    volumesOn(context, node.name, machine),
    clusterStatus(controlPlanes, clients),
    healthProblems(context, node.name),
  ]);
  const isOnlyEntry = topologyOf(context.settings).entry.nodes.every(
    ({ name }) => name === node.name,
  );
  return {
    node,
    newAddress: addressAfter(context, node),
    responds,
    isOnlyEntry,
    machine,
    volumes,
    etcd,
    otherProblems,
  };
}

function etcdProblems({ node, etcd }: ReplacementPlan): readonly string[] {
  if (etcd.membersUnknown !== undefined)
    return [`its members are unknown (${etcd.membersUnknown})`];
  const others = etcd.controlPlanes.filter(({ name, member }) => name !== node.name && member);
  if (others.length === 0) return [`${node.name} is its only member`];
  return others.flatMap(({ name, ready, detail }) =>
    ready ? [] : `${name} is not ready (${detail})`,
  );
}

const lostShares = (machine?: MachinePlan): readonly string[] =>
  machine?.keepsVolumes === false ? (machine.directories ?? []) : [];

/** A new control plane copies the etcd data from another one. */
export const shapeRefusals = (
  controlPlanes: readonly DeployedNode[],
  node: DeployedNode,
): readonly string[] =>
  node.role === "controlplane" && controlPlanes.length === 1
    ? [
        `etcd: ${node.name} is the only control plane, and all Kubernetes objects would be deleted with it. ` +
          (vendorOf(node) === "nobody"
            ? "Fix: take a backup, and restore the cluster on the new hardware (docs/start/machines.md#other-hardware)"
            : `Fix: ${node.site === "vps" ? "add two control planes first, or " : ""}restore a snapshot on a new node (docs/runbooks/nodes.md#replace-the-only-control-plane)`),
      ]
    : [];

/** Why the node must not be replaced now, each with its fix. */
export function refusals(
  plan: ReplacementPlan,
  options: ReplaceOptions,
  command: string,
): readonly string[] {
  const { node, responds, volumes, otherProblems } = plan;
  const isMember = plan.etcd.controlPlanes.some(({ name, member }) => name === node.name && member);
  const refusal = (subject: string, problems: readonly string[], fix: string): readonly string[] =>
    problems.length === 0 ? [] : [`${subject}: ${problems.join("; ")}. Fix: ${fix}`];
  return [
    ...(plan.machine?.refusals ?? []),
    ...refusal(
      "etcd",
      node.role === "controlplane" ? etcdProblems(plan) : [],
      "docs/runbooks/etcd.md",
    ),
    ...refusal(
      "role",
      isMember && node.role !== "controlplane" ? [`it is an etcd member, got ${node.role}`] : [],
      "set its role to controlplane, or remove the node first (docs/runbooks/nodes.md#replace-a-node)",
    ),
    // Lost nodes do not block each other: the first of them could never be replaced.
    ...refusal(
      "other nodes",
      responds ? otherProblems : [],
      "repair, uncordon or replace them first",
    ),
    ...refusal(
      "data would be lost",
      options.deleteData
        ? []
        : [
            ...volumes.filter((volume) => !isRecoverable(volume)).map(describeVolume),
            ...lostShares(plan.machine),
          ],
      `repair the other replicas, or back up the data and run: ${command} --delete-data`,
    ),
    ...refusal(
      "GPU",
      needsGpuConsent(node) && !options.gpu
        ? ["it may not work again until the Proxmox host restarts"]
        : [],
      `when you can restart the host, run: ${command} --gpu`,
    ),
  ];
}

/** What happens to the server, the VM or the machine. */
function renewalStep(
  node: DeployedNode,
  newAddress: string,
  machine: MachinePlan | undefined,
): string {
  if (node.site === "vps")
    return `delete the server, and order a ${node.serverType} at today's price with the address ${node.address}`;
  if (machine === undefined)
    return `delete the VM ${node.vmId}, and create it again with the address ${newAddress}`;
  const kept = machine.keepsVolumes ? ", keep the volumes of applications" : "";
  return `reset Talos${kept}, and configure the machine at ${newAddress}`;
}

/** The steps for the operator to confirm. */
export function describePlan({
  node,
  newAddress = node.address,
  responds,
  isOnlyEntry,
  machine,
  volumes,
}: ReplacementPlan): string {
  const onControlPlane = (step: string): readonly string[] =>
    node.role === "controlplane" ? [step] : [];
  const steps = [
    ...onControlPlane("save an etcd snapshot"),
    responds ? "drain the node" : "delete its pods without waiting for the node",
    ...volumes.map((volume) => `delete the volume ${describeVolume(volume)}`),
    ...lostShares(machine).map(
      (share) =>
        `start ${share} empty. Its applications wait for 'hybrid restore', or for 'hybrid app restart <app> --empty-share'`,
    ),
    ...onControlPlane(
      "remove it from etcd. Until the new node joins, no other control plane may fail",
    ),
    renewalStep(node, newAddress, machine),
    ...(machine?.erased ?? []),
    "wait until the new node and its pods are ready",
  ];
  return [
    `${node.name} ${responds ? "responds" : "is lost"}. Plan:`,
    ...steps.map((step, index) => `  ${index + 1}. ${step}`),
    ...(node.site === "vps" && node.backups
      ? ["Hetzner deletes its backups of the server with it."]
      : []),
    ...(node.site === "vps" || machine !== undefined
      ? []
      : [
          "Hardware that you have added to the VM in Proxmox, such as a USB stick, must be added again.",
        ]),
    ...(isOnlyEntry === true
      ? ["It is the only ingress node: no client reaches the cluster until the new node is ready."]
      : []),
  ].join("\n");
}
