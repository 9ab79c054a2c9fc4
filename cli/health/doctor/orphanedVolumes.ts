import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { csiDrivers } from "../../../config/model/storage/volumeClasses";
import { claimOfVolume } from "../../backups/loss/loss";
import { nameOf, qualifiedName } from "../../stack/cluster/objects";
import {
  driverOfVolume,
  generatedVolumeName,
  handleOfVolume,
  type HetznerPlace,
  isHandleOf,
  placeOfHandle,
  type ProxmoxPlace,
} from "../../stack/vendors/diskIdentity";
import type { HetznerVolume } from "../../stack/vendors/hetzner";
import { isCsiDisk, type PlacedDisk } from "../../stack/vendors/proxmox";

/** A disk that a CSI driver has created. */
export interface DriverDisk {
  readonly driver: string;
  readonly place: ProxmoxPlace | HetznerPlace;
  readonly name: string;
  readonly subject: string;
  readonly size: string;
  /** The claim in its labels. */
  readonly createdFor?: string;
  /** The command that deletes the disk. */
  readonly removal: string;
}

/** A disk that no PersistentVolume of the cluster uses. */
export interface UnusedDisk extends DriverDisk {
  /** The claim whose volume has its name. The disk is then no orphan: it can be the one with the data. */
  readonly namesake?: {
    readonly claim: string;
    /** Undefined while the claim has no PersistentVolume. */
    readonly handle: string | undefined;
    /** Whether the disk of that handle is among the listed ones. */
    readonly hasOwnDisk: boolean;
  };
}

export interface ClusterVolumes {
  readonly volumes: readonly PersistentVolume[];
  readonly claims: readonly PersistentVolumeClaim[];
}

/** CSI drivers create these names and labels. Disks that an owner created by hand have none. */
export const hetznerDisks = (volumes: readonly HetznerVolume[]): readonly DriverDisk[] =>
  volumes.flatMap(({ id, name, size, labels }) => {
    const { "pvc-name": claim, "pvc-namespace": namespace = "?" } = labels;
    if (!name.startsWith("pvc-") && claim === undefined) return [];
    return {
      driver: csiDrivers.vps,
      place: { id },
      name,
      subject: `Hetzner volume ${name}`,
      size: `${size} GB`,
      ...(claim !== undefined && { createdFor: `${namespace}/${claim}` }),
      removal: `hcloud volume delete ${id}`,
    };
  });

export const proxmoxDisks = (
  disks: readonly PlacedDisk[],
  hasSeveralHosts: boolean,
): readonly DriverDisk[] =>
  disks
    .filter(({ volid }) => isCsiDisk(volid))
    .map(({ size, ...place }) => ({
      driver: csiDrivers.home,
      place,
      name: place.volid,
      subject: `Proxmox disk ${place.volid}${hasSeveralHosts && !place.isShared ? ` on ${place.host}` : ""}`,
      size: `${(size / 2 ** 30).toFixed(0)} GiB`,
      removal: `${hasSeveralHosts ? `on ${place.host}: ` : ""}pvesm free ${place.volid}`,
    }));

/** What a disk and its copies have in common, also if one is a file, or has a suffix such as `-old`. */
const commonName = (name: string): string =>
  /pvc-[\da-f-]{36}/.exec(name)?.[0] ?? name.replace(/^.*[:/]vm-\d+-|\.(raw|qcow2|vmdk)$/g, "");

const isDiskOf = (volume: PersistentVolume, { driver, place }: DriverDisk): boolean =>
  driverOfVolume(volume) === driver && isHandleOf(handleOfVolume(volume), place);

/** The names that the cluster has in use, each with its claim and its PersistentVolume. */
function namesInUse({ volumes, claims }: ClusterVolumes) {
  const names = new Map<string, { readonly claim: string; readonly volume?: PersistentVolume }>();
  for (const claim of claims) {
    const name = claim.spec?.volumeName ?? generatedVolumeName(claim);
    names.set(name, { claim: qualifiedName(claim) });
  }
  for (const volume of volumes) {
    const isClaimed = Boolean(volume.spec?.claimRef?.name);
    const use = { claim: isClaimed ? claimOfVolume(volume) : nameOf(volume), volume };
    const place = placeOfHandle(handleOfVolume(volume));
    names.set(nameOf(volume), use);
    if (place !== undefined) names.set(commonName(place.volid), use);
  }
  return names;
}

/** @param cluster is empty if the cluster was destroyed */
export function unusedDisks(
  disks: readonly DriverDisk[],
  cluster: ClusterVolumes,
): readonly UnusedDisk[] {
  const names = namesInUse(cluster);
  return disks
    .filter((disk) => !cluster.volumes.some((volume) => isDiskOf(volume, disk)))
    .map((disk) => {
      const use = names.get(commonName(disk.name));
      if (use === undefined) return disk;
      const { claim, volume } = use;
      const hasOwnDisk = volume !== undefined && disks.some((listed) => isDiskOf(volume, listed));
      return { ...disk, namesake: { claim, handle: volume && handleOfVolume(volume), hasOwnDisk } };
    });
}
