import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import { csiDrivers, machineStorageClass } from "../../../config/model/storage/volumeClasses";
import { claimOfVolume } from "../../backups/loss/loss";
import type { Claim } from "../../stack/state/destruction";
import { nameOf, qualifiedName, storageClassOf, uidOf } from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";
import { deployedClaims, type Resource } from "../../stack/state/resources";
import {
  driverOfVolume,
  generatedVolumeName,
  handleOfVolume,
  isHandleOf,
  type ProxmoxPlace,
  volumeNameOfDisk,
} from "../../stack/vendors/diskIdentity";
import { isCsiDisk } from "../../stack/vendors/proxmox";

/** The claims that the program has created. The UID of a claim names its disk, and no other cluster has it. */
export const claimsInState = (inCluster: readonly Resource[]): readonly Claim[] =>
  deployedClaims(inCluster)
    .filter((claim) => uidOf(claim) !== "")
    .map((claim) => ({
      name: qualifiedName(claim),
      volume: generatedVolumeName(claim),
      storageClass: storageClassOf(claim),
    }));

/** Also the claims that were deleted, and whose volume is retained. */
export const claimsOfVolumes = (volumes: readonly PersistentVolume[]): readonly Claim[] =>
  volumes.flatMap((volume) => {
    if (!volume.spec?.claimRef?.name) return [];
    return {
      name: claimOfVolume(volume),
      volume: nameOf(volume),
      driver: driverOfVolume(volume),
      handle: handleOfVolume(volume),
    };
  });

/** @returns undefined if the Kubernetes API does not respond, or never has */
export const claimsInCluster = ({
  administrator,
}: Pick<StackContext, "administrator">): Promise<readonly Claim[] | undefined> =>
  administrator()
    .then(({ cluster }) => cluster.list("/api/v1/persistentvolumes"))
    .then(claimsOfVolumes, () => undefined);

/** The claims whose disks only a name can lead to, because no PersistentVolume has given their handle. */
export function claimsWithoutHandle(claims: readonly Claim[]): readonly Claim[] {
  const known = new Set(claims.filter(({ handle }) => handle).map(({ volume }) => volume));
  return claims.filter(({ volume }) => !known.has(volume));
}

/** A name is enough without a handle: a Hetzner project has each name once. */
export const claimOfHetznerVolume = (
  claims: readonly Claim[],
  volume: { readonly id: number; readonly name: string },
): Claim | undefined =>
  claims.find(
    ({ driver, handle = "" }) => driver === csiDrivers.vps && isHandleOf(handle, volume),
  ) ?? claimsWithoutHandle(claims).find((claim) => claim.volume === volumeNameOfDisk(volume));

export function claimOfDisk(claims: readonly Claim[], disk: ProxmoxPlace): Claim | undefined {
  // The disk of a VM can be given to a claim, and stays that of its VM.
  if (!isCsiDisk(disk.volid)) return undefined;
  return claims.find(
    ({ driver, handle = "" }) => driver === csiDrivers.home && isHandleOf(handle, disk),
  );
}

/** The claims of the program on existing machines, each with the volume that it has now. @param live of the cluster */
export const claimsOnMachines = (
  inCluster: readonly Resource[],
  live: readonly Claim[] = [],
): readonly PersistentVolumeClaim[] =>
  deployedClaims(inCluster)
    .filter((claim) => storageClassOf(claim) === machineStorageClass)
    .map((claim) => {
      const { managedFields: _fields, ...metadata } = claim.metadata ?? {};
      const volumes = live.filter(({ name }) => name === qualifiedName(claim));
      const volumeName = volumes.length === 1 ? volumes[0]?.volume : undefined;
      return { metadata, spec: { ...claim.spec, ...(volumeName && { volumeName }) } };
    });
