import type { ProxmoxCluster } from "./cluster";
import { canAccess, type Datastore, datastoreFor, getHost, proxmoxError } from "./home";
import type { Volume } from "./objects";

export const freeGiB = (
  cluster: ProxmoxCluster,
  node: string,
  { id, sizeGiB }: Pick<Datastore, "id" | "sizeGiB">,
): number =>
  cluster
    .all("volume")
    .filter((volume) => volume.datastoreId === id && canAccess(cluster.store, node, volume))
    .reduce((free, volume) => free - volume.sizeGiB, sizeGiB);

export type VolumeRequest = Omit<Volume, "id"> & {
  /** `pvc-…` for a Kubernetes volume; default: the next `disk-N`. */
  readonly name?: string;
};

/** @throws VendorError if the datastore does not exist, does not support disks or is full */
export function allocate(cluster: ProxmoxCluster, { name, ...volume }: VolumeRequest): Volume {
  const { node, datastoreId, sizeGiB, ownerVmId } = volume;
  const datastore = datastoreFor(getHost(cluster.store, node), datastoreId, "images");
  const idOf = (own: string): string => `${datastoreId}:vm-${ownerVmId}-${own}`;
  let number = 0;
  while (cluster.objects("volume").get(idOf(`disk-${number}`)) !== undefined) number += 1;
  const id = idOf(name ?? `disk-${number}`);
  if (freeGiB(cluster, node, datastore) < sizeGiB) {
    throw proxmoxError(500, `zfs error: cannot create '${id.replace(":", "/")}': out of space`);
  }
  return cluster.add("volume", id, { id, ...volume });
}

export const disksOf = (cluster: ProxmoxCluster, vmId: number): readonly Volume[] =>
  cluster.all("volume").filter(({ attachedTo }) => attachedTo?.vmId === vmId);
