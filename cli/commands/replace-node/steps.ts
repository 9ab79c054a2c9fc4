import { clusterStatus } from "../../../components/talosNode/gate/clusterStatus";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import type { NodeContext } from "../../deploy/nodes/context";
import { cordonNodes, uncordon, uncordonNodes } from "../../deploy/nodes/cordons";
import { drain } from "../../deploy/nodes/drain";
import { saveEtcdSnapshot } from "../../deploy/nodes/etcdSnapshot";
import {
  afterRestart,
  nodeProblems,
  passGate,
  podProblems,
  waitForNodes,
} from "../../deploy/nodes/health";
import { heartbeatOf, runsTalos } from "../../deploy/nodes/liveness";
import { kubectl, talosctl } from "../../deploy/nodes/programs";
import { describeVolume, isReplica } from "../../deploy/nodes/volumes";
import type { DeployedNode } from "../../stack/cluster/fromState";
import { nodeNameOf } from "../../stack/cluster/objects";
import { prepareServerDeletion } from "./hetzner";
import { awaitMaintenance, resetMachine } from "./ownMachine";
import { type ReplacementPlan, volumesOn } from "./plan";

async function removePods(
  context: NodeContext,
  { node, responds }: ReplacementPlan,
): Promise<void> {
  if (responds) {
    await drain(context, node.name).catch((error: unknown) => {
      context.interruption.throwIfAborted();
      const hint = "If the node cannot stop its pods, add --lost to the command.";
      throw new Error(`${messageOf(error)}\n${hint}`, { cause: error });
    });
    return;
  }
  context.progress.say(`  deleting the pods of ${node.name} …`);
  await cordonNodes(context, [node.name], "replacement");
  const onNode = ["--all-namespaces", `--field-selector=spec.nodeName=${node.name}`];
  await kubectl(context, [
    "delete",
    "pods",
    ...onNode,
    "--force",
    "--grace-period=0",
    "--wait=false",
  ]);
  // The node keeps its cordon. It has no primary now, so the nodes of the standbys need none.
  await uncordonNodes(context, [], "replacement");
}

/** A pod whose claim is bound to a deleted disk would never start. */
async function deleteVolumes(
  context: NodeContext,
  { node, volumes, machine }: ReplacementPlan,
): Promise<void> {
  const { cluster } = context;
  for (const volume of volumes) {
    context.progress.say(`  deleting the volume ${describeVolume(volume)} …`);
    const { namespace, name, uid } = volume.claim;
    const claim = `/api/v1/namespaces/${namespace}/persistentvolumeclaims/${name}`;
    if (uid !== "") {
      const current: PersistentVolumeClaim | undefined = await cluster.find(claim);
      // A newer claim with the same name has another volume.
      if (current?.metadata?.uid === uid) await cluster.remove(claim);
    }
    await cluster.remove(`/api/v1/persistentvolumes/${volume.name}`);
  }
  await waitForNodes(context, "the deletion of the volumes", async () =>
    (await volumesOn(context, node.name, machine)).map(describeVolume),
  );
}

/** Talos stays installed, so the server or VM still boots if its deletion fails. */
async function reset(context: NodeContext, node: DeployedNode, isGraceful: boolean): Promise<void> {
  if (isOwnMachine(node)) return resetMachine(context, node.name, isGraceful);
  const wipe = ["STATE", "EPHEMERAL"].map((label) => `--system-labels-to-wipe=${label}`);
  const options = [`--graceful=${String(isGraceful)}`, "--reboot=false", "--wait=false"];
  await talosctl(context, node, ["reset", ...options, ...wipe]);
}

/** In a reset, a node deletes its own entry from the discovery service, which this machine may not reach. */
async function leaveDiscovery(context: NodeContext, node: DeployedNode): Promise<void> {
  context.progress.say(`  resetting ${node.name} …`);
  try {
    await reset(context, node, false);
    await waitForNodes(context, `the reset of ${node.name}`, async () =>
      (await runsTalos(context, node)) ? ["it has not shut down yet"] : [],
    );
  } catch (error) {
    context.interruption.throwIfAborted();
    context.progress.say(`  warning: ${node.name} is deleted without a reset: ${messageOf(error)}`);
  }
}

/** @returns whether the node has left by a reset */
async function leaveEtcd(
  context: NodeContext,
  { node, responds }: ReplacementPlan,
): Promise<boolean> {
  await passGate(context, node.name, "before-change");
  const others = context.controlPlanes.filter(({ name }) => name !== node.name);
  const status = async () => {
    const { controlPlanes, membersUnknown } = await clusterStatus(others, context.clients);
    const address = controlPlanes.find(({ name, ready }) => name !== node.name && ready)?.address;
    if (membersUnknown !== undefined || address === undefined) {
      throw new Error(`etcd: ${membersUnknown ?? "no other control plane is ready"}`);
    }
    return { address, own: controlPlanes.find(({ name }) => name === node.name) };
  };
  const { address, own } = await status();
  if (own?.member === undefined) return false;
  context.progress.say(`  removing ${node.name} from etcd …`);
  const resets = responds && own.ready;
  if (resets) {
    await reset(context, node, true);
  } else {
    await talosctl(context, { address }, ["etcd", "remove-member", own.member.id]);
  }
  await waitForNodes(context, "etcd", async () =>
    (await status()).own === undefined ? [] : [`${node.name} is still a member`],
  );
  return resets;
}

/** Prepares the deletion of the server or VM. Each step can be repeated. */
export async function retire(context: NodeContext, plan: ReplacementPlan): Promise<void> {
  const isControlPlane = plan.node.role === "controlplane";
  if (isControlPlane) await saveEtcdSnapshot(context);
  await removePods(context, plan);
  // Before the steps that cannot be undone: it fails with a read-only token.
  await prepareServerDeletion(context, plan.node);
  await deleteVolumes(context, plan);
  const isReset = isControlPlane && (await leaveEtcd(context, plan));
  if (plan.machine !== undefined) {
    // Nobody deletes this machine, so only a reset removes its old data.
    if (!isReset) await reset(context, plan.node, false);
    await awaitMaintenance(context, plan.node.name);
  } else if (plan.responds && !isReset) await leaveDiscovery(context, plan.node);
}

/** Waits for the new node, uncordons it, and waits for its pods. */
export async function awaitNewNode(context: NodeContext, nodeName: string): Promise<void> {
  const { cluster } = context;
  context.progress.say(`  waiting for ${nodeName} and its pods …`);
  await passGate(context, nodeName, "after-change");
  // The Node object can still have the status of the old kubelet.
  const before = await heartbeatOf(context, nodeName);
  const silence = async (): Promise<readonly string[]> =>
    (await heartbeatOf(context, nodeName)) === before ? ["no heartbeat"] : [];
  await waitForNodes(context, "the new kubelet", silence, afterRestart);
  const problems = async (): Promise<readonly string[]> => {
    await uncordon(context, nodeName);
    const pods = (await cluster.list("/api/v1/pods")).filter(
      (pod) => nodeNameOf(pod) === nodeName || (nodeNameOf(pod) === "" && isReplica(pod)),
    );
    return [...nodeProblems([nodeName], await cluster.list("/api/v1/nodes")), ...podProblems(pods)];
  };
  await waitForNodes(context, nodeName, problems, afterRestart);
}
