import { clusterStatus } from "../../../components/gate/clusterStatus";
import { waitFor } from "../../deploy/nodes/health";
import { nameOf, namespaceOf, nodeNameOf } from "../../stack/cluster/objects";
import { talosctl } from "../../deploy/nodes/programs";
import type { Stack } from "../../stack/cluster/administrator";
import { runsTalos } from "../../deploy/nodes/liveness";
import { machineOf } from "../../deploy/nodes/machine";
import { ignoreMissing } from "../../deploy/nodes/replacementRecord";

async function removeMember(cluster: Stack, name: string): Promise<void> {
  await waitFor(cluster, "etcd", async () => {
    const { controlPlanes, membersUnknown } = await clusterStatus(
      cluster.controlPlanes,
      cluster.clients,
    );
    const address = controlPlanes.find(({ ready }) => ready)?.address;
    if (membersUnknown !== undefined || address === undefined)
      return [membersUnknown ?? "no control plane is ready"];
    const member = controlPlanes.find((node) => node.name === name)?.member;
    if (member === undefined) return [];
    await talosctl(cluster, { address }, ["etcd", "remove-member", member.id]);
    return [`${name} is still a member`];
  });
}

/** No kubelet confirms the end of these pods, and no driver can detach a disk from a machine that is gone. */
async function removeObjects({ api }: Stack, name: string): Promise<void> {
  const remove = (path: string) => api.ask({ method: "DELETE", path }).catch(ignoreMissing);
  await remove(`/api/v1/nodes/${name}`);
  for (const pod of await api.list(`/api/v1/pods?fieldSelector=spec.nodeName=${name}`)) {
    await remove(`/api/v1/namespaces/${namespaceOf(pod)}/pods/${nameOf(pod)}?gracePeriodSeconds=0`);
  }
  const attachments = "/apis/storage.k8s.io/v1/volumeattachments";
  for (const attachment of await api.list(attachments)) {
    if (nodeNameOf(attachment) !== name) continue;
    const path = `${attachments}/${nameOf(attachment)}`;
    await remove(path);
    const body = { metadata: { finalizers: null } };
    await api
      .ask({ method: "PATCH", path, body, contentType: "application/merge-patch+json" })
      .catch(ignoreMissing);
  }
}

/** Removes lost nodes from a cluster that runs. One that has its new machine stays. */
export async function removeLostNodes(cluster: Stack, names: readonly string[]): Promise<void> {
  for (const name of names) {
    const node = cluster.nodes.find((candidate) => candidate.name === name);
    if (node && (machineOf(cluster, node) !== undefined || (await runsTalos(cluster, node))))
      continue;
    await removeMember(cluster, name);
    await removeObjects(cluster, name);
  }
}

/** A kubelet registers only at its start, and a surviving worker still runs the pods of the former cluster. */
export async function restartSurvivors(
  cluster: Stack,
  lostNodes: readonly string[],
): Promise<void> {
  const registered = (await cluster.api.list("/api/v1/nodes")).map(nameOf);
  for (const node of cluster.nodes) {
    if (node.role === "controlplane" || [...lostNodes, ...registered].includes(node.name)) continue;
    cluster.log(`restarting ${node.name}, which joins the new cluster`);
    await talosctl(cluster, node, ["reboot", "--wait=false"]);
  }
}
