import { diskSelector } from "../../../config/sections/machine";
import { nodeEncryption } from "../../../config/model/storage/diskEncryption";
import { ephemeralMiB, systemDiskGiB } from "../../../config/model/storage/systemDisk";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import { machineVolume, volumesGiBOf } from "../../../config/model/storage/volumeClasses";
import type { NodeSettings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";

export interface VolumeConfig extends TypedDocument {
  readonly kind: "VolumeConfig";
  readonly name: "EPHEMERAL";
  readonly provisioning: { readonly grow: boolean; readonly maxSize: string };
}

export interface UserVolumeConfig extends TypedDocument {
  readonly kind: "UserVolumeConfig";
  readonly name: string;
  readonly volumeType: "partition";
  readonly provisioning: {
    readonly diskSelector: { readonly match: "system_disk" };
    readonly minSize: string;
    readonly maxSize: string;
  };
}

/** User volume of the StorageClass `local-path`. Talos mounts user volumes below `/var/mnt`. */
const localPathVolume = "local-path";
export const localPathDirectory = `/var/mnt/${localPathVolume}`;

const limitedEphemeral = (diskGiB: number | undefined, localPathGiB: number): VolumeConfig => ({
  apiVersion: "v1alpha1",
  kind: "VolumeConfig",
  name: "EPHEMERAL",
  provisioning:
    diskGiB === undefined
      ? { grow: false, maxSize: `-${localPathGiB}GiB` }
      : { grow: true, maxSize: `${ephemeralMiB(diskGiB, localPathGiB)}MiB` },
});

/**
 * Creates the `local-path` volume on the system disk, of which EPHEMERAL would use all. Talos never
 * shrinks or moves a partition. `grow` extends EPHEMERAL at a boot if there is a gap behind it.
 *
 * @param diskGiB without it, `maxSize` is relative to the free space. A reset of EPHEMERAL then
 *   subtracts `localPathGiB` a second time.
 */
export function localPathVolumes(
  localPathGiB: number,
  diskGiB?: number,
): readonly [VolumeConfig, UserVolumeConfig] | readonly [] {
  if (localPathGiB === 0) return [];
  return [
    limitedEphemeral(diskGiB, localPathGiB),
    {
      apiVersion: "v1alpha1",
      kind: "UserVolumeConfig",
      name: localPathVolume,
      volumeType: "partition",
      provisioning: {
        diskSelector: { match: "system_disk" },
        // Alignment can reduce the size of the partition by some MB.
        minSize: `${localPathGiB - 1}GiB`,
        maxSize: `${localPathGiB}GiB`,
      },
    },
  ];
}

export interface EncryptedVolume extends TypedDocument {
  readonly kind: "VolumeConfig" | "UserVolumeConfig";
  readonly name: string;
  readonly encryption: typeof nodeEncryption;
}

export interface MachineVolumeConfig extends Omit<UserVolumeConfig, "provisioning"> {
  readonly provisioning: Omit<UserVolumeConfig["provisioning"], "diskSelector"> & {
    readonly diskSelector: { readonly match: string };
  };
}

/** The partition for the volumes of applications. Talos finds it again by its label. Without it, Talos partitions a matching disk on which it recognizes nothing. */
function machineVolumes(node: NodeSettings): readonly (VolumeConfig | MachineVolumeConfig)[] {
  const sizeGiB = volumesGiBOf(node);
  if (!isOwnMachine(node) || sizeGiB === 0) return [];
  const { dataDisk } = node.machine;
  const [key, value] = diskSelector(dataDisk ?? {});
  const match = dataDisk
    ? `!system_disk && disk.${key} == ${JSON.stringify(value)}`
    : "system_disk";
  const volume = {
    apiVersion: "v1alpha1",
    kind: "UserVolumeConfig",
    name: machineVolume,
    volumeType: "partition",
    provisioning: {
      diskSelector: { match },
      minSize: `${sizeGiB - 1}GiB`,
      maxSize: `${sizeGiB}GiB`,
    },
  } as const;
  const isLimited = node.localPathGiB > 0 || dataDisk !== undefined;
  return isLimited ? [volume] : [limitedEphemeral(systemDiskGiB(node), 0), volume];
}

/** One document for each volume: a second one would erase the disk selector when Talos merges them. */
export function volumeDocuments(
  node: NodeSettings,
): readonly (VolumeConfig | UserVolumeConfig | MachineVolumeConfig | EncryptedVolume)[] {
  const sized = [
    ...localPathVolumes(node.localPathGiB, systemDiskGiB(node)),
    ...machineVolumes(node),
  ];
  if (node.diskEncryption !== true) return sized;
  const others = ["STATE", "EPHEMERAL"]
    .filter((name) => !sized.some((volume) => volume.name === name))
    .map((name) => ({ apiVersion: "v1alpha1", kind: "VolumeConfig", name }) as const);
  return [...others, ...sized].map((volume) => ({ ...volume, encryption: nodeEncryption }));
}
