import { type JsonObject, textAt, valueAt } from "../../../config/base/json";
import { messageOf } from "../../../config/base/messageOf";
import { hasAccountAt } from "../../../config/model/nodes/topology";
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
  csiDrivers,
  type Holder,
  holdersAt,
  type VendorContext,
} from "../../stack/vendors/attachedDisks";
import { isHandleOf } from "../../stack/vendors/diskIdentity";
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

function differencesOf(
  volume: JsonObject,
  attachments: readonly JsonObject[],
  holders: readonly Holder[],
): readonly Difference[] {
  const handle = textAt(volume, "spec", "csi", "volumeHandle");
  const about = { volume: nameOf(volume), handle, claim: claimOfVolume(volume) };
  const diskAt = (holder?: Holder) => holder?.disks.find((disk) => isHandleOf(handle, disk.place));
  const stale = attachments.flatMap((one) => {
    const holder = holders.find(({ node }) => node?.name === nodeNameOf(one));
    const [disk, lun] = [diskAt(holder), textAt(one, "status", "attachmentMetadata", "lun")];
    const slot = lun === "" ? undefined : `scsi${lun}`;
    const isUnderWay = valueAt(one, "status", "attached") !== true || isDeleted(one);
    if (isUnderWay || (disk && disk.slot === slot)) return [];
    const other = slot && holder?.disks.find((candidate) => candidate.slot === slot);
    const seen = `Kubernetes expects its disk at ${place(nodeNameOf(one), slot)}, ${other ? `which has another one: ${diskTitle(other)}` : "where it is not attached"}`;
    return { ...about, seen, holder, attachment: nameOf(one) };
  });
  const unrecorded = holders
    .filter((one) => diskAt(one) && !attachments.map(nodeNameOf).includes(one.node?.name ?? ""))
    .map((holder) => ({
      ...about,
      holder,
      seen: `its disk is attached to ${place(holder.node?.name ?? holder.title, diskAt(holder)?.slot)}, ${holder.node ? "and Kubernetes has no record of that" : "which is no node of this stack"}`,
    }));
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
  given?: readonly JsonObject[],
): Promise<readonly Difference[]> {
  const volumes = (given ?? (await cluster.list("/api/v1/persistentvolumes"))).filter(
    (one) => textAt(one, "spec", "csi", "driver") === csiDrivers[site],
  );
  if (volumes.length === 0) return [];
  const look = async (): Promise<readonly Difference[]> => {
    const [holders, all] = [await holdersAt(context, site), await cluster.list(attachmentsPath)];
    const of = (volume: JsonObject): readonly JsonObject[] =>
      all.filter((one) => attachedVolumeOf(one) === nameOf(volume));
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
        return found.map((one) => problem(one.claim, one.seen, isForeign(one) ? foreignFix : fix));
      } catch (error) {
        if (error instanceof UnavailableError) return [unknown(site, error.problem, error.fix)];
        return [unknown(site, messageOf(error), "kubectl get volumeattachments")];
      }
    });
    return (await Promise.all(findings)).flat();
  },
};
