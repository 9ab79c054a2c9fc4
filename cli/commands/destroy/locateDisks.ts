import { datastoreOfClass } from "../../../platform/settings/claims";
import { proxmoxHosts } from "../../../config/model/nodes/proxmoxHosts";
import { csiDrivers, siteOfClass } from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import { datastoresWithoutClass } from "../../../migrations/operations/destruction";
import type { Disk } from "../../deploy/removal/proxmox";
import type { Claim } from "../../stack/state/destruction";
import { handleOfDisk, volumeNameOfDisk } from "../../stack/vendors/diskIdentity";
import { claimsWithoutHandle } from "./claims";

/* Which Proxmox disk a claim has if no PersistentVolume tells. Each copy of the disk has its name too. */

export interface HomeOfCluster {
  readonly settings: Settings;
  readonly disks: readonly Disk[];
  /** Whether a guest is a VM of the cluster, by its ID. */
  readonly isOurs: (guest: string) => boolean;
}

export interface LocatedClaims {
  /** The destruction records them. Otherwise its next run would take a copy for the disk that this run deletes. */
  readonly claims: readonly Claim[];
  /** The names of the claims with namesakes, none of which is known to be their disk. */
  readonly undecided: readonly string[];
}

function isAtOnlyPlaceOfClass(
  settings: Settings,
  { storageClass = "" }: Claim,
  disk: Disk,
): boolean {
  const datastores =
    storageClass === ""
      ? datastoresWithoutClass(settings)
      : [datastoreOfClass(settings, storageClass)];
  // With VMs on several hosts, the class has a place on each. The disk there can be the copy of a lost one.
  const isOnlyPlace = disk.isShared || proxmoxHosts(settings).every((host) => host === disk.host);
  return datastores.includes(disk.datastore) && isOnlyPlace;
}

/** The one that a VM of the cluster has attached, or else the one at the only place of the class. */
function ownDisk(
  { settings, isOurs }: HomeOfCluster,
  claim: Claim,
  namesakes: readonly Disk[],
): Disk | undefined {
  const attached = namesakes.filter(({ usedBy }) => usedBy.some(isOurs));
  const candidates =
    attached.length > 0
      ? attached
      : namesakes.filter((disk) => isAtOnlyPlaceOfClass(settings, claim, disk));
  return candidates.length === 1 ? candidates[0] : undefined;
}

export function locateDisks(claims: readonly Claim[], home: HomeOfCluster): LocatedClaims {
  const open = new Set(claimsWithoutHandle(claims));
  const undecided: string[] = [];
  const located = claims.flatMap((claim) => {
    const isElsewhere = claim.handle === "" || siteOfClass(claim.storageClass ?? "") === "vps";
    if (!open.has(claim) || isElsewhere) return claim;
    const namesakes = home.disks.filter((disk) => volumeNameOfDisk(disk) === claim.volume);
    if (namesakes.length === 0) return claim;
    const disk = ownDisk(home, claim, namesakes);
    if (disk !== undefined)
      return { ...claim, driver: csiDrivers.home, handle: handleOfDisk(disk) };
    undecided.push(claim.name);
    return [];
  });
  return { claims: located, undecided };
}
