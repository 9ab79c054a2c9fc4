import { isDeepStrictEqual } from "node:util";
import {
  claimNamesOf,
  isDeleted,
  namespaceOf,
  nodeNameOf,
  phaseOf,
} from "../../cli/stack/cluster/objects";
import { objectAt, textAt, valueAt } from "../../base/json";
import { csiDriver } from "../../simulation/csiDrivers";
import type { Store } from "../../simulation/store";
import { recordsOf } from "../../simulation/talos/records";
import type { ApiClient } from "../kubernetes/apiClient";
import { type ApiObject, referenceTo } from "../kubernetes/apiObject";

const csiOf = (volume: ApiObject, key: string): string => textAt(volume, "spec", "csi", key);

/**
 * Mounts and unmounts the vendors' disks as kubelets do: by the device that the VolumeAttachment names.
 *
 * @returns the pods that wait for a disk
 */
export async function mountVolumes(
  world: Store,
  client: ApiClient,
  nodes: readonly ApiObject[],
  pods: readonly ApiObject[],
): Promise<readonly ApiObject[]> {
  const volumes = (await client.list("v1", "PersistentVolume")).filter((volume) =>
    csiDriver(world, csiOf(volume, "driver")),
  );
  const attachments = await client.list("storage.k8s.io/v1", "VolumeAttachment");
  const isUsedBy = (pod: ApiObject, volume: ApiObject): boolean =>
    textAt(volume, "spec", "claimRef", "namespace") === namespaceOf(pod) &&
    claimNamesOf(pod).includes(textAt(volume, "spec", "claimRef", "name")) &&
    phaseOf(volume) !== "Released" &&
    ["Pending", "Running"].includes(phaseOf(pod));
  const diskOf = (node: string, volume: ApiObject): string | undefined => {
    const attachment = attachments.find(
      (candidate) =>
        nodeNameOf(candidate) === node &&
        textAt(candidate, "spec", "source", "persistentVolumeName") === volume.metadata.name &&
        !isDeleted(candidate),
    );
    const metadata = objectAt(attachment, "status", "attachmentMetadata");
    return attachment && csiDriver(world, csiOf(volume, "driver"))?.diskAt(node, metadata);
  };
  const records = recordsOf(world);
  const waiting: ApiObject[] = [];
  for (const [, { machineId, node }] of records.nodes.entries()) {
    const object = nodes.find(({ metadata }) => metadata.name === node.name);
    if (object === undefined || !node.isAlive) continue;
    const own = pods.filter((pod) => nodeNameOf(pod) === node.name);
    const wanted = volumes.filter((volume) => own.some((pod) => isUsedBy(pod, volume)));
    const before = records.mounts.get(machineId) ?? {};
    const mounts: Record<string, string> = {};
    for (const volume of wanted) {
      const disk = before[volume.metadata.name] ?? diskOf(node.name, volume);
      if (disk === undefined) waiting.push(...own.filter((pod) => isUsedBy(pod, volume)));
      else mounts[volume.metadata.name] = disk;
    }
    if (!isDeepStrictEqual(mounts, before)) records.mounts.put(machineId, mounts);
    const volumesInUse = wanted.map(
      (volume) => `kubernetes.io/csi/${csiOf(volume, "driver")}^${csiOf(volume, "volumeHandle")}`,
    );
    if (!isDeepStrictEqual(volumesInUse, valueAt(object, "status", "volumesInUse") ?? []))
      await client.patch(referenceTo(object), { status: { volumesInUse } }, "status");
  }
  return waiting;
}
