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

export const keyOf = ({ id, key = id }: Volume): string => key;

/** The volume that a host knows by this id. Another host can have another one. @param host default: any */
export const findVolume = (cluster: ProxmoxCluster, id: string, host = ""): Volume | undefined =>
  cluster
    .all("volume")
    .find((volume) => volume.id === id && (host === "" || canAccess(cluster.store, host, volume)));

/** @throws VendorError if it does not exist */
export function getVolume(cluster: ProxmoxCluster, id: string, host?: string): Volume {
  const volume = findVolume(cluster, id, host);
  if (volume === undefined) throw proxmoxError(500, `volume '${id}' does not exist`);
  return volume;
}

/** Copies a volume under its name to another datastore or host, as `zfs send` does. @throws VendorError */
export function copyVolume(
  cluster: ProxmoxCluster,
  source: Volume,
  target: Partial<Pick<Volume, "node" | "datastoreId" | "marker">>,
): Volume {
  const { node = source.node, datastoreId = source.datastoreId } = target;
  datastoreFor(getHost(cluster.store, node), datastoreId, "images");
  const id = source.id.replace(/^[^:]+/, datastoreId);
  if (findVolume(cluster, id, node)) throw proxmoxError(500, `volume '${id}' already exists`);
  const key = cluster.objects("volume").get(id) === undefined ? id : `${node}/${id}`;
  const copy = { ...source, ...target, id, key, attachedTo: null, alsoAttachedTo: [] };
  return cluster.add("volume", key, copy);
}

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

export const placesOf = ({
  attachedTo,
  alsoAttachedTo = [],
}: Volume): readonly Volume["attachedTo"][] => (attachedTo ? [attachedTo, ...alsoAttachedTo] : []);

export function setPlaces(
  cluster: ProxmoxCluster,
  volume: Volume,
  [attachedTo = null, ...alsoAttachedTo]: readonly Volume["attachedTo"][],
): void {
  cluster.objects("volume").put(keyOf(volume), { ...volume, attachedTo, alsoAttachedTo });
}

export function detach(cluster: ProxmoxCluster, id: string, vmId?: number): void {
  const attached = disksOf(cluster, vmId ?? 0).find((disk) => disk.id === id);
  const volume = cluster.get("volume", attached ? keyOf(attached) : id);
  const others = placesOf(volume).filter((place) => place?.vmId !== vmId);
  setPlaces(cluster, volume, others);
}

/** Each with its slot in this VM. */
export const disksOf = (cluster: ProxmoxCluster, vmId: number): readonly Volume[] =>
  cluster
    .all("volume")
    .flatMap((volume) =>
      placesOf(volume).flatMap((attachedTo) =>
        attachedTo?.vmId === vmId ? { ...volume, attachedTo } : [],
      ),
    );
