import { datastoreOfClass } from "../../../config/model/cluster/claims";
import { homeRegion } from "../../../config/model/nodes/labels";
import { proxmoxHosts } from "../../../config/model/nodes/proxmoxHosts";
import { siteOfClass } from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import type { Disk } from "../../deploy/removal/proxmox";
import type { Claim } from "../../stack/state/destruction";
import { csiDrivers } from "../../stack/vendors/attachedDisks";
import { volumeNameOfDisk } from "../../stack/vendors/diskIdentity";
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

function isWhereClassPoints(settings: Settings, { storageClass = "" }: Claim, disk: Disk): boolean {
  const { volumeDatastore, moreVolumeDatastores } = settings.sites.home.proxmox;
  // A destruction that an earlier release has started records no class.
  const datastores =
    storageClass === ""
      ? [volumeDatastore, ...Object.values(moreVolumeDatastores)]
      : [datastoreOfClass(settings, storageClass)];
  const isReachable = disk.isShared || proxmoxHosts(settings).includes(disk.host);
  return datastores.includes(disk.datastore) && isReachable;
}

/** The one that a VM of the cluster has attached, or else the only one where the class points. */
function ownDisk(
  { settings, isOurs }: HomeOfCluster,
  claim: Claim,
  namesakes: readonly Disk[],
): Disk | undefined {
  const attached = namesakes.filter(({ usedBy }) => usedBy.some(isOurs));
  const candidates =
    attached.length > 0
      ? attached
      : namesakes.filter((disk) => isWhereClassPoints(settings, claim, disk));
  return candidates.length === 1 ? candidates[0] : undefined;
}

const handleOf = ({ host, isShared, volid }: Disk): string =>
  [homeRegion, isShared ? "" : host, volid.replace(":", "/")].join("/");

export function locateDisks(claims: readonly Claim[], home: HomeOfCluster): LocatedClaims {
  const open = new Set(claimsWithoutHandle(claims));
  const undecided: string[] = [];
  const located = claims.flatMap((claim) => {
    const isElsewhere = claim.handle === "" || siteOfClass(claim.storageClass ?? "") === "vps";
    if (!open.has(claim) || isElsewhere) return claim;
    const namesakes = home.disks.filter((disk) => volumeNameOfDisk(disk) === claim.volume);
    if (namesakes.length === 0) return claim;
    const disk = ownDisk(home, claim, namesakes);
    if (disk !== undefined) return { ...claim, driver: csiDrivers.home, handle: handleOf(disk) };
    undecided.push(claim.name);
    return [];
  });
  return { claims: located, undecided };
}
