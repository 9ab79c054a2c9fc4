import type {
  PersistentVolume,
  PersistentVolumeClaim,
} from "../../../base/kubernetes/kinds/builtIn";
import {
  csiDrivers,
  machineStorageClass,
  siteOfClass,
} from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import { claimOfVolume, clusterOf, type Loss } from "../../backups/loss/loss";
import { localVolumes } from "../../deploy/nodes/volumes";
import {
  annotationOf,
  findNamed,
  nameOf,
  namespaceOf,
  qualifiedName,
  storageClassOf,
  volumeNameOf,
} from "../../stack/cluster/objects";
import {
  driverOfVolume,
  handleOfVolume,
  hasSameDisk,
  isHandleOf,
  provisionerAnnotation,
} from "../../stack/vendors/diskIdentity";
import { isProvisioned, type Namesake, namesakesOf } from "./namesakes";
import { doubtOf, hasVolume, type MachineView } from "./ownMachines";
import type { Views } from "./vendors";

/* Which claims have lost their disks. A disk is known by its handle. Only a claim without one is judged by names. */

/** A claim whose disk only the owner can tell. */
export interface DiskChoice {
  readonly claim: PersistentVolumeClaim;
  /** The PersistentVolume whose disk is gone, if the claim has one. */
  readonly former?: PersistentVolume | undefined;
  readonly namesakes: readonly Namesake[];
}

export interface DiskFates extends Pick<Loss, "lostClaims" | "volumes"> {
  /** These claims are neither lost nor bound. */
  readonly choices: readonly DiskChoice[];
  /** Why some disks may exist although no vendor lists them. */
  readonly doubts: readonly string[];
  /** Such doubts about machines that have no claims. They do not stop a restore. */
  readonly harmless?: readonly string[];
}

/** Only its driver tells the vendor of a class of the owner. */
const isAtProxmox = ({ claim, former }: DiskChoice): boolean =>
  siteOfClass(storageClassOf(claim)) === "home" ||
  annotationOf(claim, "volume.kubernetes.io/storage-provisioner") === csiDrivers.home ||
  driverOfVolume(former) === csiDrivers.home;

function doubtsAbout({ home }: Views, missing: readonly DiskChoice[]): readonly string[] {
  const names = missing.filter(isAtProxmox).map(({ claim }) => qualifiedName(claim));
  if (names.length === 0 || home === undefined || home.unlisted.length === 0) return [];
  const places = home.unlisted.map(({ host, datastore }) =>
    datastore === undefined ? `the host ${host}` : `the datastore ${datastore} of ${host}`,
  );
  return [
    `${names.join(", ")}: Proxmox VE does not list the disks of ${places.join(", ")}. Fix: bring that online. If it will never return, remove it from Proxmox VE`,
  ];
}

/** What is known of the disk of a claim. */
interface Look extends DiskChoice {
  /** The PersistentVolume that binds the disk again. */
  readonly found?: PersistentVolume | undefined;
  readonly isMissing: boolean;
}

/** For a claim without a PersistentVolume. A volume that was declared, such as one of NFS, is declared again. */
function lookByName(
  claim: PersistentVolumeClaim,
  namesakes: readonly Namesake[],
  former: PersistentVolume | undefined,
): Look {
  const [match, ...rivals] = namesakes.filter(({ volume, isWhereClassPoints }) =>
    former ? hasSameDisk(former, volume) : isWhereClassPoints,
  );
  const found = rivals.length === 0 ? match?.volume : undefined;
  const hasDisk = isProvisioned(claim) || siteOfClass(storageClassOf(claim)) !== undefined;
  return { claim, former, namesakes, found, isMissing: hasDisk && found === undefined };
}

function fatesOf(looks: readonly Look[], views: Views): DiskFates {
  const missing = looks.filter(({ isMissing }) => isMissing);
  // CloudNativePG copies the data from that instance, which is newer than any copy of the disk.
  const hasLivingPeer = ({ claim }: Look): boolean =>
    clusterOf(claim) !== "" &&
    looks.some(
      ({ claim: peer, isMissing }) =>
        !isMissing &&
        namespaceOf(peer) === namespaceOf(claim) &&
        clusterOf(peer) === clusterOf(claim),
    );
  const choices = missing.filter((look) => look.namesakes.length > 0 && !hasLivingPeer(look));
  return {
    lostClaims: missing
      .filter((look) => !choices.includes(look))
      .map(({ claim }) => qualifiedName(claim)),
    volumes: looks.flatMap(({ found }) => (found ? [found] : [])),
    choices: choices.map(({ claim, former, namesakes }) => ({ claim, former, namesakes })),
    doubts: doubtsAbout(views, missing),
  };
}

/**
 * A new cluster binds the only disk with the name of a claim's volume that is where its class points.
 *
 * @param bound the PersistentVolumes of an unfinished restore, which have handles
 */
export function disksOfNewCluster(
  claims: readonly PersistentVolumeClaim[],
  views: Views,
  settings: Settings,
  bound: readonly PersistentVolume[] = [],
): DiskFates {
  const looks = claims.map((claim) => {
    const former = bound.find((volume) => claimOfVolume(volume) === qualifiedName(claim));
    return lookByName(claim, namesakesOf(claim, views, settings), former);
  });
  return fatesOf(looks, views);
}

/** False also if its vendor has not answered, and for a volume of no vendor. */
function isGoneAtVendor(volume: PersistentVolume, { vps, home }: Views): boolean {
  const driver = driverOfVolume(volume) || annotationOf(volume, provisionerAnnotation);
  const handle = handleOfVolume(volume);
  const disks = { [csiDrivers.vps]: vps?.volumes, [csiDrivers.home]: home?.disks }[driver];
  return disks?.every((disk) => !isHandleOf(handle, disk)) ?? false;
}

/**
 * @param volumes the PersistentVolumes of the cluster
 * @param undecided the claims that an unfinished restore has left without a disk
 */
export function disksOfLiveCluster(
  claims: readonly PersistentVolumeClaim[],
  volumes: readonly PersistentVolume[],
  views: Views,
  settings: Settings,
  lostNodes: readonly string[] = [],
  undecided: readonly string[] = [],
): DiskFates {
  const onLostNodes = lostNodes
    .flatMap((node) => localVolumes(node, volumes, []))
    .map(({ name }) => name);
  const { machines = [] } = views;
  const machineOf = (claim: PersistentVolumeClaim): MachineView | undefined =>
    machines.find(
      ({ node }) =>
        storageClassOf(claim) === machineStorageClass &&
        localVolumes(node.name, volumes, []).some(({ name }) => name === volumeNameOf(claim)),
    );
  const isGone = (claim: PersistentVolumeClaim, volume: PersistentVolume): boolean => {
    const machine = machineOf(claim);
    if (machine !== undefined) return isProvisioned(claim) && !hasVolume(machine, claim);
    return onLostNodes.includes(nameOf(volume)) || isGoneAtVendor(volume, views);
  };
  const isFree = ({ volume }: Namesake): boolean =>
    !volumes.some((existing) => hasSameDisk(existing, volume));
  const looks = claims.map((claim): Look => {
    const former = findNamed(volumes, volumeNameOf(claim));
    const namesakes = namesakesOf(claim, views, settings).filter(isFree);
    if (former === undefined && undecided.includes(qualifiedName(claim)))
      return lookByName(claim, namesakes, undefined);
    return { claim, former, namesakes, isMissing: former !== undefined && isGone(claim, former) };
  });
  const doubtsOf = (hasClaims: boolean): readonly string[] =>
    machines.flatMap((view) => {
      const own = claims.filter((claim) => machineOf(claim) === view);
      const isDue = own.length > 0 === hasClaims && !lostNodes.includes(view.node.name);
      return isDue ? doubtOf(view, own) : [];
    });
  const fates = fatesOf(looks, views);
  return {
    ...fates,
    harmless: doubtsOf(false),
    doubts: [
      ...Object.entries(views.silence).map(
        ([site, cause]) => `${site}: its disks are unknown: ${cause}. Fix: run the command again`,
      ),
      ...fates.doubts,
      ...doubtsOf(true),
    ],
  };
}
