import { type Json, textAt } from "../../../base/json";
import { machineVolumesDirectory } from "./volumeClasses";
import type { AnyShare } from "../../sections/sharedStorage";

/* Where a share on an existing machine is. components/hybridCluster/services/shareLinks.ts connects these paths. */

export type MachineShare = AnyShare & { readonly node: string };

export const isOnMachine = <One extends AnyShare>(share: One): share is One & MachineShare =>
  share.node !== undefined;

/** No key of `hybrid:shares` has a capital letter. */
export const shareName = ({ name = "sharedStorage" }: AnyShare): string => name;

/** Its path in the stack file. */
export const shareKey = ({ name }: AnyShare): string => (name ? `shares.${name}` : "sharedStorage");

/** The name of its Talos volume. Talos never locates a volume again, so another disk needs another name. */
export const diskVolumeName = (filesystem: string): string => `disk-${filesystem}`;

/** The mount point of its disk, or of the partition `volumes`. Talos leaves it empty if that is missing. */
export const shareMountPoint = ({ filesystem }: AnyShare): string =>
  filesystem === undefined ? machineVolumesDirectory : `/var/mnt/${diskVolumeName(filesystem)}`;

/** The directory of its files on the node. */
export const shareDirectory = (share: AnyShare): string =>
  `${shareMountPoint(share)}${share.filesystem === undefined ? `/shares/${shareName(share)}` : ""}`;

/** In memory, so a reboot empties it. The kubelet of Talos has `/run` only at this path. */
export const shareLinks = "/var/run/hybrid-shares";

/** What the pod that sets the links mounts of its node. */
export const shareHostPaths = { disks: "/var/mnt", links: shareLinks } as const;

/** For volumes that must outlast its disk, because the program does not own their claims. */
export const onAnyDisk = (share: AnyShare): AnyShare => ({ ...share, filesystem: "any" });

/** Leads to `shareDirectory` only while its disk is mounted. */
export const shareLink = (share: AnyShare): string =>
  `${shareLinks}/${shareName(share)}.${share.filesystem ?? "volumes"}`;

/** Annotations of the DaemonSet that sets its links. */
export const shareMarks = {
  key: "hybrid.cluster/share",
  disk: "hybrid.cluster/filesystem",
} as const;

/** Where a deployment has put a share; undefined if it has none. @param objects those of its state */
export function placeIn(objects: readonly Json[], share: MachineShare): MachineShare | undefined {
  const mark = (object: Json, key: string): string =>
    textAt(object, "metadata", "annotations", key);
  const linker = objects.find((object) => mark(object, shareMarks.key) === shareKey(share));
  if (linker === undefined) return undefined;
  const node = textAt(linker, "spec", "template", "spec", "nodeSelector", "kubernetes.io/hostname");
  return { ...share, node, filesystem: mark(linker, shareMarks.disk) || undefined };
}
