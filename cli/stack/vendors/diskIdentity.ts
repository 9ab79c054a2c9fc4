import { type JsonObject, textAt } from "../../../config/base/json";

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

/** Another PersistentVolume with the disk of this one. */
export function twinOf(volume: JsonObject, volumes: readonly JsonObject[]): JsonObject | undefined {
  const csi = (object: JsonObject, key: string): string => textAt(object, "spec", "csi", key);
  const handle = csi(volume, "volumeHandle");
  const place = placeOfHandle(handle);
  const isSame = (other: string): boolean =>
    place ? isHandleOf(other, { ...place, isShared: place.host === "" }) : other === handle;
  if (handle === "") return undefined;
  return volumes.find(
    (other) =>
      other !== volume &&
      csi(other, "driver") === csi(volume, "driver") &&
      isSame(csi(other, "volumeHandle")),
  );
}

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
