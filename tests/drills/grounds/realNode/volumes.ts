import { chownSync, mkdirSync, rmSync } from "node:fs";
import path from "node:path";
import { objectAt, textAt, valueAt } from "../../../../base/json";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import {
  annotationOf,
  type ApiObject,
  referenceTo,
  uidOf,
} from "../../../../lab/kubernetes/apiObject";
import type { RealNode } from "./node";

export const provisioner = "lab.hybrid.cluster/real-node";

export const storageClass = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name: "real-node" },
  provisioner,
  volumeBindingMode: "WaitForFirstConsumer",
} as const;

const volumeNameOf = (claim: ApiObject): string => `pvc-${uidOf(claim)}`;
const pathOf = (volumeName: string): string => `/var/lib/volumes/${volumeName}`;

const nodeOf = (claim: ApiObject, nodes: readonly RealNode[]): RealNode | undefined =>
  nodes.find(({ name }) => name === annotationOf(claim, "volume.kubernetes.io/selected-node"));

/** The files of a claim, as the drill sees them. */
export function directoryOf(claim: ApiObject, nodes: readonly RealNode[]): string {
  const node = nodeOf(claim, nodes);
  if (node === undefined) throw new Error(`claim ${claim.metadata.name}: has no volume yet`);
  return path.join(node.directory, pathOf(volumeNameOf(claim)));
}

/** Of the type `local`, because the kubelet does not apply `fsGroup` to `hostPath`. */
function volumeFor(claim: ApiObject, node: RealNode, reclaimPolicy: string): ApiObject {
  const name = volumeNameOf(claim);
  const onNode = { key: "kubernetes.io/hostname", operator: "In", values: [node.name] };
  return {
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: { name, annotations: { "pv.kubernetes.io/provisioned-by": provisioner } },
    spec: {
      accessModes: valueAt(claim, "spec", "accessModes") ?? [],
      capacity: objectAt(claim, "spec", "resources", "requests"),
      storageClassName: textAt(claim, "spec", "storageClassName"),
      persistentVolumeReclaimPolicy: reclaimPolicy,
      claimRef: {
        namespace: textAt(claim, "metadata", "namespace"),
        name: claim.metadata.name,
        uid: uidOf(claim),
      },
      local: { path: pathOf(name) },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [onNode] }] } },
    },
  };
}

/** Creates a volume for each waiting claim of a class with `provisioner`, and deletes released volumes. */
export async function provision(client: ApiClient, nodes: readonly RealNode[]): Promise<void> {
  for (const claim of await client.list("v1", "PersistentVolumeClaim")) {
    const node = nodeOf(claim, nodes);
    const isOurs = annotationOf(claim, "volume.kubernetes.io/storage-provisioner") === provisioner;
    if (node === undefined || !isOurs || textAt(claim, "spec", "volumeName") !== "") continue;
    // As a new ext4 file system: only root can write.
    const directory = directoryOf(claim, nodes);
    for (const [one, mode] of [
      [directory, 0o755],
      [path.join(directory, "lost+found"), 0o700],
    ] as const) {
      if (mkdirSync(one, { recursive: true, mode })) chownSync(one, node.rootId, node.rootId);
    }
    const name = textAt(claim, "spec", "storageClassName");
    const ofClaim = await client.get({ ...referenceTo(storageClass), name });
    if (ofClaim === undefined) continue;
    await client.apply(volumeFor(claim, node, textAt(ofClaim, "reclaimPolicy")), {
      manager: "provisioner",
    });
  }
  for (const volume of await client.list("v1", "PersistentVolume")) {
    const isOurs = annotationOf(volume, "pv.kubernetes.io/provisioned-by") === provisioner;
    if (!isOurs || textAt(volume, "status", "phase") !== "Released") continue;
    if (textAt(volume, "spec", "persistentVolumeReclaimPolicy") !== "Delete") continue;
    await client.delete(referenceTo(volume), { isForced: true });
    for (const { directory } of nodes) {
      rmSync(path.join(directory, pathOf(volume.metadata.name)), { recursive: true, force: true });
    }
  }
}
