import { clusterStatus } from "../../../components/gate/clusterStatus";
import { textAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { drain, uncordon } from "../../deploy/nodes/drain";
import { saveEtcdSnapshot } from "../../deploy/nodes/etcdSnapshot";
import { nodeProblems, passGate, podProblems, waitFor } from "../../deploy/nodes/health";
import { nodeNameOf } from "../../stack/cluster/objects";
import { kubectl, talosctl } from "../../deploy/nodes/programs";
import type { DeployedNode, Stack } from "../../stack/cluster/administrator";
import { prepareServerDeletion } from "./hetzner";
import { heartbeatOf, runsTalos } from "../../deploy/nodes/liveness";
import { type Plan, volumesOn } from "./plan";
import { ignoreMissing } from "../../deploy/nodes/replacementRecord";
import { describeVolume, isReplica } from "../../deploy/nodes/volumes";

async function removePods(stack: Stack, { node, responds }: Plan): Promise<void> {
  if (responds) {
    await drain(stack, node.name).catch((error: unknown) => {
      stack.signal.throwIfAborted();
      const hint = "If the node cannot stop its pods, add --lost to the command.";
      throw new Error(`${messageOf(error)}\n${hint}`, { cause: error });
    });
    return;
  }
  stack.log(`  deleting the pods of ${node.name} …`);
  const cordon = {
    body: { spec: { unschedulable: true } },
    contentType: "application/merge-patch+json",
  };
  await stack.api
    .ask({ method: "PATCH", path: `/api/v1/nodes/${node.name}`, ...cordon })
    .catch(ignoreMissing);
  const onNode = ["--all-namespaces", `--field-selector=spec.nodeName=${node.name}`];
  await kubectl(stack, [
    "delete",
    "pods",
    ...onNode,
    "--force",
    "--grace-period=0",
    "--wait=false",
  ]);
}

/** A pod whose claim is bound to a deleted disk would never start. */
async function deleteVolumes(stack: Stack, { node, volumes }: Plan): Promise<void> {
  const ask = (method: "GET" | "DELETE", path: string) =>
    stack.api.ask({ method, path: `/api/v1/${path}` }).catch(ignoreMissing);
  for (const volume of volumes) {
    stack.log(`  deleting the volume ${describeVolume(volume)} …`);
    const { namespace, name, uid } = volume.claim;
    const claim = `namespaces/${namespace}/persistentvolumeclaims/${name}`;
    // A newer claim with the same name has another volume.
    if (uid !== "" && textAt(await ask("GET", claim), "metadata", "uid") === uid) {
      await ask("DELETE", claim);
    }
    await ask("DELETE", `persistentvolumes/${volume.name}`);
  }
  await waitFor(stack, "the deletion of the volumes", async () =>
    (await volumesOn(stack, node.name)).map(describeVolume),
  );
}

/** Talos stays installed, so the server or VM still boots if its deletion fails. */
async function reset(stack: Stack, node: DeployedNode, isGraceful: boolean): Promise<void> {
  const wipe = ["STATE", "EPHEMERAL"].map((label) => `--system-labels-to-wipe=${label}`);
  const options = [`--graceful=${String(isGraceful)}`, "--reboot=false", "--wait=false"];
  await talosctl(stack, node, ["reset", ...options, ...wipe]);
}

/**
 * Only a reset removes a node from the discovery service. Otherwise its entry stays for 30 minutes, and
 * KubeSpan may route the address of the new node to the old one.
 */
async function leaveDiscovery(stack: Stack, node: DeployedNode): Promise<void> {
  stack.log(`  resetting ${node.name} …`);
  try {
    await reset(stack, node, false);
    await waitFor(stack, `the reset of ${node.name}`, async () =>
      (await runsTalos(stack, node)) ? ["it has not shut down yet"] : [],
    );
  } catch (error) {
    stack.signal.throwIfAborted();
    stack.log(`  warning: the new node may need 30 minutes to join: ${messageOf(error)}`);
  }
}

/** @returns whether the node has left by a reset */
async function leaveEtcd(stack: Stack, { node, responds }: Plan): Promise<boolean> {
  await passGate(stack, node.name, "before-change");
  const others = stack.controlPlanes.filter(({ name }) => name !== node.name);
  const status = async () => {
    const { controlPlanes, membersUnknown } = await clusterStatus(others, stack.clients);
    const address = controlPlanes.find(({ name, ready }) => name !== node.name && ready)?.address;
    if (membersUnknown !== undefined || address === undefined) {
      throw new Error(`etcd: ${membersUnknown ?? "no other control plane is ready"}`);
    }
    return { address, own: controlPlanes.find(({ name }) => name === node.name) };
  };
  const { address, own } = await status();
  if (own?.member === undefined) return false;
  stack.log(`  removing ${node.name} from etcd …`);
  const resets = responds && own.ready;
  if (resets) {
    await reset(stack, node, true);
  } else {
    await talosctl(stack, { address }, ["etcd", "remove-member", own.member.id]);
  }
  await waitFor(stack, "etcd", async () =>
    (await status()).own === undefined ? [] : [`${node.name} is still a member`],
  );
  return resets;
}

/** Prepares the deletion of the server or VM. Each step can be repeated. */
export async function retire(stack: Stack, plan: Plan): Promise<void> {
  const isControlPlane = plan.node.role === "controlplane";
  if (isControlPlane) await saveEtcdSnapshot(stack);
  await removePods(stack, plan);
  // Before the steps that cannot be undone: it fails with a read-only token.
  await prepareServerDeletion(stack, plan.node);
  await deleteVolumes(stack, plan);
  const isReset = isControlPlane && (await leaveEtcd(stack, plan));
  if (plan.responds && !isReset) await leaveDiscovery(stack, plan.node);
}

/** Waits for the new node, uncordons it, and waits for its pods. */
export async function awaitNewNode(stack: Stack, nodeName: string): Promise<void> {
  const { api } = stack;
  stack.log(`  waiting for ${nodeName} and its pods …`);
  await passGate(stack, nodeName, "after-change");
  // The Node object can still have the status of the old kubelet.
  const before = await heartbeatOf(stack, nodeName);
  await waitFor(stack, "the new kubelet", async () =>
    (await heartbeatOf(stack, nodeName)) === before ? ["no heartbeat"] : [],
  );
  await waitFor(stack, nodeName, async () => {
    await uncordon(stack, nodeName);
    const pods = (await api.list("/api/v1/pods")).filter(
      (pod) => nodeNameOf(pod) === nodeName || (nodeNameOf(pod) === "" && isReplica(pod)),
    );
    return [...nodeProblems([nodeName], await api.list("/api/v1/nodes")), ...podProblems(pods)];
  });
}
