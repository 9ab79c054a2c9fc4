import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { homeRegion } from "../../../config/model/nodes/labels";
import { uidOf } from "../cluster/objects";

/*
 * Which disk a PersistentVolume has. A name is no identity: `zfs send` leaves a copy with the same name on
 * another datastore or host.
 */

/** A disk as one Proxmox host lists it. */
export interface ProxmoxPlace {
  /** `local-zfs:vm-9999-pvc-…`, or as a file `local:9999/vm-9999-pvc-….raw` */
  readonly volid: string;
  readonly host: string;
  /** Whether each host that has its datastore sees the same disk. */
  readonly isShared: boolean;
}

export interface HetznerPlace {
  readonly id: number;
}

/** A handle of Proxmox CSI is `region/host/datastore/disk`. It has no host if several hosts can attach the disk. */
export function placeOfHandle(handle: string): Omit<ProxmoxPlace, "isShared"> | undefined {
  const [, host = "", datastore, disk] = /^[^/]*\/([^/]*)\/([^/]+)\/(.+)$/.exec(handle) ?? [];
  return datastore === undefined ? undefined : { host, volid: `${datastore}:${disk}` };
}

export const handleOfDisk = ({ volid, host, isShared }: ProxmoxPlace): string =>
  [homeRegion, isShared ? "" : host, volid.replace(":", "/")].join("/");

/** Whether the `volumeHandle` of a PersistentVolume means this disk. */
export function isHandleOf(handle: string, disk: ProxmoxPlace | HetznerPlace): boolean {
  if (!("volid" in disk)) return handle === `${disk.id}`;
  const place = placeOfHandle(handle);
  if (place?.volid !== disk.volid) return false;
  return disk.isShared || place.host === "" || place.host === disk.host;
}

/** Whether two entries of a vendor's lists are one disk. */
export function isSameDisk(
  left: ProxmoxPlace | HetznerPlace,
  right: ProxmoxPlace | HetznerPlace,
): boolean {
  if (!("volid" in left)) return !("volid" in right) && left.id === right.id;
  if (!("volid" in right) || left.volid !== right.volid) return false;
  return left.isShared || right.isShared || left.host === right.host;
}

/** Empty for a PersistentVolume of no CSI driver. */
export const handleOfVolume = (volume: PersistentVolume): string =>
  volume.spec?.csi?.volumeHandle ?? "";

/** Empty for a PersistentVolume of no CSI driver. */
export const driverOfVolume = (volume: PersistentVolume | undefined): string =>
  volume?.spec?.csi?.driver ?? "";

/** The node of a directory, or the region of a Hetzner volume. */
export function placeOfVolume(volume: PersistentVolume): string {
  const [term] = volume.spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return (term?.matchExpressions?.[0]?.values ?? []).join(", ");
}

function hasSameDirectory(first: PersistentVolume, second: PersistentVolume): boolean {
  const pathOf = (volume: PersistentVolume): string => volume.spec?.local?.path ?? "";
  const hasSamePath = pathOf(first) !== "" && pathOf(first) === pathOf(second);
  return hasSamePath && placeOfVolume(first) === placeOfVolume(second);
}

/** Whether two PersistentVolumes have one disk or directory. */
export function hasSameDisk(first: PersistentVolume, second: PersistentVolume): boolean {
  const [handle, other] = [handleOfVolume(first), handleOfVolume(second)];
  if (handle === "") return hasSameDirectory(first, second);
  if (driverOfVolume(first) !== driverOfVolume(second)) return false;
  const place = placeOfHandle(handle);
  return place ? isHandleOf(other, { ...place, isShared: place.host === "" }) : other === handle;
}

/** Another PersistentVolume with the disk of this one. */
export const twinOf = (
  volume: PersistentVolume,
  volumes: readonly PersistentVolume[],
): PersistentVolume | undefined =>
  volumes.find((candidate) => candidate !== volume && hasSameDisk(volume, candidate));

/** On a PersistentVolume that a driver has created: the name of that driver. */
export const provisionerAnnotation = "pv.kubernetes.io/provisioned-by";

/** The name that Kubernetes gives to a PersistentVolume which is created for this claim. */
export const generatedVolumeName = (claim: PersistentVolumeClaim): string => `pvc-${uidOf(claim)}`;

/** Whether Kubernetes has named a PersistentVolume. A name that a person chose may be that of a foreign disk. */
export const isGeneratedName = (volume: string): boolean =>
  /^pvc-[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/.test(volume);

/**
 * The PersistentVolume that a CSI driver has named a disk after. Each copy of the disk has that name too.
 *
 * @returns undefined for any other name, such as `vm-9999-pvc-…-old`
 */
export function volumeNameOfDisk(
  disk: { readonly volid: string } | { readonly name: string },
): string | undefined {
  const proxmoxName = /^[^:]+:(?:\d+\/)?vm-\d+-([^./]+)(?:\.(?:raw|qcow2|vmdk))?$/;
  const name = "volid" in disk ? proxmoxName.exec(disk.volid)?.[1] : disk.name;
  return name !== undefined && isGeneratedName(name) ? name : undefined;
}
