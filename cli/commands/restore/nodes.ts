import { clusterStatus } from "../../../components/talosNode/gate/clusterStatus";
import type { PersistentVolume } from "../../../base/kubernetes/kinds/builtIn";
import type { Hold } from "../../backups/loss/record";
import { forgetAttachment, settleAttachments } from "../../deploy/nodes/attachments";
import type { NodeContext } from "../../deploy/nodes/context";
import { waitForNodes } from "../../deploy/nodes/health";
import { runsTalos } from "../../deploy/nodes/liveness";
import { machineOf } from "../../deploy/nodes/machine";
import { talosctl } from "../../deploy/nodes/programs";
import {
  compareAttachments,
  type Difference,
  sitesWithDisks,
} from "../../health/doctor/attachments";
import { attachmentsPath, nameOf, namespaceOf, nodeNameOf } from "../../stack/cluster/objects";

async function removeMember(context: NodeContext, name: string): Promise<void> {
  await waitForNodes(context, "etcd", async () => {
    const { controlPlanes, membersUnknown } = await clusterStatus(
      context.controlPlanes,
      context.clients,
    );
    const address = controlPlanes.find(({ ready }) => ready)?.address;
    if (membersUnknown !== undefined || address === undefined)
      return [membersUnknown ?? "no control plane is ready"];
    const member = controlPlanes.find((node) => node.name === name)?.member;
    if (member === undefined) return [];
    await context.cluster.announce();
    await talosctl(context, { address }, ["etcd", "remove-member", member.id]);
    return [`${name} is still a member`];
  });
}

/** No kubelet confirms the end of these pods, and no driver can detach a disk from a machine that is gone. */
async function removeObjects({ cluster }: NodeContext, name: string): Promise<void> {
  await cluster.remove(`/api/v1/nodes/${name}`);
  for (const pod of await cluster.list("/api/v1/pods", {
    fieldSelector: `spec.nodeName=${name}`,
  })) {
    await cluster.remove(
      `/api/v1/namespaces/${namespaceOf(pod)}/pods/${nameOf(pod)}?gracePeriodSeconds=0`,
    );
  }
  for (const attachment of await cluster.list(attachmentsPath)) {
    if (nodeNameOf(attachment) === name) await forgetAttachment(cluster, nameOf(attachment));
  }
}

/** Removes lost nodes from a cluster that runs. One that has its new machine stays. */
export async function removeLostNodes(
  context: NodeContext,
  names: readonly string[],
): Promise<void> {
  for (const name of names) {
    const node = context.nodes.find((candidate) => candidate.name === name);
    if (node && (machineOf(context, node) !== undefined || (await runsTalos(context, node))))
      continue;
    await removeMember(context, name);
    await removeObjects(context, name);
  }
}

/**
 * A new cluster has no record through which a driver would take a disk from a survivor.
 *
 * @param volumes those of the plan
 * @param holds the disks of their claims and nodes stay attached
 */
export async function releaseDisks(
  context: NodeContext,
  volumes: readonly PersistentVolume[],
  holds: readonly Hold[] = [],
): Promise<void> {
  if (volumes.length === 0) return;
  const isHeld = ({ claim, holder }: Difference): boolean =>
    holds.some(
      ({ node, claims }) => claims.includes(claim) || (node && node === holder?.node?.name),
    );
  for (const site of sitesWithDisks(context.settings)) {
    const differences = await compareAttachments(context, context.cluster, site, volumes);
    await settleAttachments(
      context,
      site,
      differences.filter((difference) => !isHeld(difference)),
    );
  }
}
