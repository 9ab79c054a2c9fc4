import type { PersistentVolume, VolumeAttachment } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { hasAccountAt } from "../../../config/model/nodes/topology";
import { csiDrivers } from "../../../config/model/storage/volumeClasses";
import type { Settings, Site } from "../../../config/sections/settings";
import { claimOfVolume } from "../../backups/loss/loss";
import { UnavailableError } from "../../base/unavailableError";
import type { Cluster } from "../../stack/cluster/cluster";
import {
  attachedVolumeOf,
  attachmentsPath,
  isDeleted,
  nameOf,
  nodeNameOf,
} from "../../stack/cluster/objects";
import {
  type AttachedDisk,
  type Holder,
  holdersAt,
  type VendorContext,
} from "../../stack/vendors/attachedDisks";
import { driverOfVolume, handleOfVolume, isHandleOf } from "../../stack/vendors/diskIdentity";
import { type Check, type Finding, ok, problem, unknown } from "../checks/check";
import { deployedCluster } from "./deployedCluster";

export const sitesWithDisks = (settings: Settings): readonly Site[] =>
  (["home", "vps"] as const).filter((site) => hasAccountAt(settings, site));

/** A volume on whose attachment to one machine Kubernetes and the vendor disagree. */
export interface Difference {
  readonly volume: string;
  readonly handle: string;
  /** With its namespace. */
  readonly claim: string;
  readonly seen: string;
  /** Undefined if the machine is gone. */
  readonly holder: Holder | undefined;
  /** The name of the VolumeAttachment, if there is one. */
  readonly attachment?: string;
}

const place = (machine: string, slot?: string): string =>
  slot ? `${slot} of ${machine}` : machine;

const diskTitle = ({ id, place: where }: AttachedDisk): string =>
  "host" in where ? `${id} on ${where.host}` : id;

/** Proxmox CSI records the SCSI slot. A volume at Hetzner has none. */
function slotOf({ status }: VolumeAttachment): string | undefined {
  const lun = status?.attachmentMetadata?.["lun"];
  return lun ? `scsi${lun}` : undefined;
}

function differencesOf(
  volume: PersistentVolume,
  attachments: readonly VolumeAttachment[],
  holders: readonly Holder[],
): readonly Difference[] {
  const handle = handleOfVolume(volume);
  const about = { volume: nameOf(volume), handle, claim: claimOfVolume(volume) };
  const diskAt = (holder?: Holder) => holder?.disks.find((disk) => isHandleOf(handle, disk.place));
  const stale = attachments.flatMap((attachment) => {
    const holder = holders.find(({ node }) => node?.name === nodeNameOf(attachment));
    const [disk, slot] = [diskAt(holder), slotOf(attachment)];
    const isUnderWay = !attachment.status?.attached || isDeleted(attachment);
    if (isUnderWay || (disk && disk.slot === slot)) return [];
    const inSlot = slot && holder?.disks.find((candidate) => candidate.slot === slot);
    const instead = inSlot
      ? `which has another one: ${diskTitle(inSlot)}`
      : "where it is not attached";
    const seen = `Kubernetes expects its disk at ${place(nodeNameOf(attachment), slot)}, ${instead}`;
    return { ...about, seen, holder, attachment: nameOf(attachment) };
  });
  const recordedNodes = attachments.map(nodeNameOf);
  const unrecorded = holders
    .filter((holder) => diskAt(holder) && !recordedNodes.includes(holder.node?.name ?? ""))
    .map((holder) => {
      const where = place(holder.node?.name ?? holder.title, diskAt(holder)?.slot);
      const fault = holder.node
        ? "and Kubernetes has no record of that"
        : "which is no node of this stack";
      return { ...about, holder, seen: `its disk is attached to ${where}, ${fault}` };
    });
  return [...stale, ...unrecorded];
}

/**
 * Compares the node and the slot of each attachment with the vendor. It only reads.
 *
 * @param given default: all PersistentVolumes of the cluster
 */
export async function compareAttachments(
  context: VendorContext,
  cluster: Cluster,
  site: Site,
  given?: readonly PersistentVolume[],
): Promise<readonly Difference[]> {
  const ofCluster: readonly PersistentVolume[] =
    given ?? (await cluster.list("/api/v1/persistentvolumes"));
  const volumes = ofCluster.filter((volume) => driverOfVolume(volume) === csiDrivers[site]);
  if (volumes.length === 0) return [];
  const look = async (): Promise<readonly Difference[]> => {
    const holders = await holdersAt(context, site);
    const all: readonly VolumeAttachment[] = await cluster.list(attachmentsPath);
    const of = (volume: PersistentVolume): readonly VolumeAttachment[] =>
      all.filter((attachment) => attachedVolumeOf(attachment) === nameOf(volume));
    return volumes.flatMap((volume) => differencesOf(volume, of(volume), holders));
  };
  const first = (await look()).map(({ volume }) => volume);
  // A driver may have moved a disk between the two lists.
  return first.length === 0 ? [] : (await look()).filter(({ volume }) => first.includes(volume));
}

export const isForeign = ({ holder }: Difference): boolean => holder !== undefined && !holder.node;

export const foreignFix = "stop what uses the disk on that machine, and detach it there";

export const attachments: Check = {
  name: "attachments",
  run: async (context) => {
    const cluster = await deployedCluster(context);
    if (cluster === undefined) return [];
    const fix = `hybrid recover --attachments --stack ${context.stack}`;
    const findings = sitesWithDisks(context.settings).map(async (site): Promise<Finding[]> => {
      try {
        const found = await compareAttachments(context, cluster, site);
        if (found.length === 0) return [ok(site, "Kubernetes and the vendor agree")];
        return found.map((difference) =>
          problem(difference.claim, difference.seen, isForeign(difference) ? foreignFix : fix),
        );
      } catch (error) {
        if (error instanceof UnavailableError) return [unknown(site, error.problem, error.fix)];
        return [unknown(site, messageOf(error), "kubectl get volumeattachments")];
      }
    });
    return (await Promise.all(findings)).flat();
  },
};
