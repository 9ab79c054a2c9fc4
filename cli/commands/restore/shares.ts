import {
  type MachineShare,
  shareKey,
  shareName,
} from "../../../config/model/storage/machineShares";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import { emptySharesOf } from "../../../platform/apps/model/shareChecks";
import { exportsOf, machineSharesOf, placeOf } from "../../../config/model/storage/shares";
import { savedClaimName, sharedClaimName } from "../../../config/model/storage/sharedVolume";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { claimNamesOf } from "../../stack/cluster/objects";
import type { Settings } from "../../../config/sections/settings";
import type { Loss, ShareFate } from "../../backups/loss/loss";
import { deployedLayout, destinationsOf, shareAt } from "../../backups/recovery/sharePlaces";
import type { Resource } from "../../stack/state/resources";
import { deployedPlace, fileSystemOf, shareDoubt } from "../../stack/vendors/machineDisks";
import type { MachineView } from "./ownMachines";

/* What has become of the shares. The state has the former places of those on machines, and the stack file their next ones. */

type Presence = "present" | "absent" | "unknown";

const viewOf = (share: MachineShare, views: readonly MachineView[]): MachineView | undefined =>
  views.find(({ node }) => node.name === share.node);

/** For a share with a disk of its own. Any machine can have that disk. */
function presenceOfDisk(
  filesystem: string,
  own: MachineView | undefined,
  views: readonly MachineView[],
): Presence {
  const hasDisk = ({ answer }: MachineView): boolean =>
    "disks" in answer && fileSystemOf(answer, filesystem) !== undefined;
  if (views.some(hasDisk)) return "present";
  const isSilent = own !== undefined && "cause" in own.answer;
  return isSilent ? "unknown" : "absent";
}

/** For a share that is a directory beside the volumes of its machine. */
function presenceOfDirectory(own: MachineView | undefined): Presence {
  if (own === undefined) return "absent";
  const { volumes } = own;
  if (volumes === "all") return "present";
  if (volumes === "unknown") return "unknown";
  if (volumes.length === 0) return "absent";
  // A node creates the directory again, so only a volume beside it shows that the partition is the former one.
  const hasVolume = volumes.some((name) => name.startsWith("pvc-"));
  return hasVolume ? "present" : "unknown";
}

function presenceOf(share: MachineShare, views: readonly MachineView[]): Presence {
  const own = viewOf(share, views);
  if (share.filesystem === undefined) return presenceOfDirectory(own);
  return presenceOfDisk(share.filesystem, own, views);
}

/** A disk can move to another machine. */
const whereIs = (share: MachineShare): string =>
  share.filesystem === undefined
    ? `the volumes' disk of ${share.node}, as ${shareName(share)}`
    : `the disk ${share.filesystem}`;

/** The deployed share that has left the stack file, and whose applications now mount this one. */
function beforeRename(
  share: MachineShare,
  settings: Settings,
  resources: readonly Resource[],
): MachineShare | undefined {
  const layout = deployedLayout(resources, settings);
  const isWholeShare = (place: string): boolean => !place.includes("/");
  const hasLeft = (place: string): boolean => shareAt(settings, place) === undefined;
  const leadsHere = (from: string): boolean =>
    destinationsOf(from, layout, settings).some(
      ({ below, place }) => below === "." && place === shareName(share),
    );
  const places = [...new Set(layout.places.values())];
  const [name, ...rivals] = places.filter(isWholeShare).filter(hasLeft).filter(leadsHere);
  if (name === undefined || rivals.length > 0) return undefined;
  const { node } = share;
  const hasDefaultName = name === shareName({});
  return deployedPlace(hasDefaultName ? { node } : { node, name }, resources);
}

/** @param former the place of the share in the state @returns undefined if nothing tells */
function fateOf(
  share: MachineShare,
  former: MachineShare | undefined,
  views: readonly MachineView[],
): ShareFate | undefined {
  const lacksItsDisk = Boolean(share.filesystem) && presenceOf(share, views) === "absent";
  if (lacksItsDisk) return "missing";
  const presence = presenceOf(former ?? share, views);
  if (presence === "absent") return "lost";
  // Without the former place, only a new partition is certain to lack the files.
  if (former === undefined) return undefined;
  if (presence === "present") return "survived";
  const isInPlace = whereIs(former) === whereIs(share);
  const isSilent = viewOf(share, views)?.volumes === "unknown";
  return isInPlace && isSilent ? "silent" : undefined;
}

/** Empty unless the files have survived at another place than that of the stack file. */
function refusalsOf(
  share: MachineShare,
  former: MachineShare,
  views: readonly MachineView[],
): readonly string[] {
  const isMoved = whereIs(former) !== whereIs(share);
  if (!isMoved || presenceOf(former, views) !== "present") return [];
  return [
    `hybrid:${shareKey(share)}: its files are still on ${whereIs(former)}, got ${whereIs(share)}. Fix: name the former place again. If that disk is dead, unplug it`,
  ];
}

/** Empty unless the machine of a share responds, and lacks its disk. */
function doubtsOf(
  share: MachineShare,
  settings: Settings,
  resources: readonly Resource[],
  views: readonly MachineView[],
): readonly string[] {
  const view = viewOf(share, views);
  if (view === undefined || !("disks" in view.answer)) return [];
  const doubt = shareDoubt(settings, share, view.node, view.answer, resources);
  return doubt ? [`${share.node}: ${doubt.cause}. Fix: ${doubt.fix}`] : [];
}

export interface ShareSurvey extends Required<Pick<Loss, "shares">> {
  /** About each disk that a machine lacks. */
  readonly doubts: readonly string[];
  /** The stack file gives a share that has survived another place, on which its applications would start empty. */
  readonly refusals: readonly string[];
}

/** The `placeOf` of each share on which a pod refuses to start. */
function emptyShares(settings: Settings, pods: readonly Pod[]): readonly string[] {
  const isRefusedBy = (share: AnyShare, pod: Pod): boolean =>
    emptySharesOf(pod).includes(savedClaimName(share)) &&
    claimNamesOf(pod).includes(sharedClaimName(share));
  return exportsOf(settings)
    .filter((share) => pods.some((pod) => isRefusedBy(share, pod)))
    .map(placeOf);
}

/** @param pods of a cluster that runs */
export function surveyShares(
  settings: Settings,
  resources: readonly Resource[],
  views: readonly MachineView[] = [],
  pods: readonly Pod[] = [],
): ShareSurvey {
  const shares: Record<string, ShareFate> = {};
  const doubts: string[] = [];
  const refusals: string[] = [];
  for (const share of machineSharesOf(settings)) {
    const former = deployedPlace(share, resources) ?? beforeRename(share, settings, resources);
    const fate = fateOf(share, former, views);
    if (fate) {
      shares[shareName(share)] = fate;
      // Its backups have the former name.
      if (former) shares[shareName(former)] = fate;
    }
    doubts.push(...doubtsOf(share, settings, resources, views));
    if (former) refusals.push(...refusalsOf(share, former, views));
  }
  // The state can name the new disk already, and does not change with a new NFS export.
  for (const place of emptyShares(settings, pods))
    if (shares[place] !== "missing") shares[place] = "lost";
  return { shares, doubts, refusals };
}

const survivalTexts: Partial<Record<ShareFate, string>> = {
  survived: "has survived",
  silent: "cannot be checked",
};

/** For the plan. */
export const survivalNotes = ({ shares = {} }: Pick<Loss, "shares">): readonly string[] =>
  Object.entries(shares).flatMap(([name, fate]) => {
    const text = survivalTexts[fate];
    return text ? [`The share ${name} ${text}, and stays as it is.`] : [];
  });
