import {
  type MachineShare,
  shareKey,
  shareName,
} from "../../../config/model/storage/machineShares";
import { machineSharesOf } from "../../../config/model/apps/shares";
import type { Settings } from "../../../config/sections/settings";
import type { Loss, ShareFate } from "../../backups/loss/loss";
import { deployedLayout, destinationsOf, shareAt } from "../../backups/recovery/sharePlaces";
import type { Resource } from "../../stack/state/resources";
import { deployedPlace, fileSystemOf, shareDoubt } from "../../stack/vendors/machineDisks";
import type { MachineView } from "./ownMachines";

/* What has become of the shares on machines. The state has their former places, and the stack file their next ones. */

/** Undefined if no machine can tell. */
function exists(
  { node, filesystem }: MachineShare,
  views: readonly MachineView[],
): boolean | undefined {
  const view = views.find((one) => one.node.name === node);
  if (filesystem !== undefined) {
    if (views.some(({ answer }) => "disks" in answer && fileSystemOf(answer, filesystem)))
      return true;
    return view && "cause" in view.answer ? undefined : false;
  }
  const { volumes = [] } = view ?? {};
  if (typeof volumes === "string") return volumes === "all" || undefined;
  if (volumes.length === 0) return false;
  // A node creates the directory again, so only a volume beside it shows that the partition is the former one.
  return volumes.some((name) => name.startsWith("pvc-")) || undefined;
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
  const [name, ...others] = [...new Set(layout.places.values())].filter(
    (from) =>
      !from.includes("/") &&
      !shareAt(settings, from) &&
      destinationsOf(from, layout, settings).some(
        ({ below, place }) => below === "." && place === shareName(share),
      ),
  );
  if (name === undefined || others.length > 0) return undefined;
  return deployedPlace({ node: share.node, ...(name !== shareName({}) && { name }) }, resources);
}

export interface ShareSurvey extends Required<Pick<Loss, "shares">> {
  /** About each disk that a machine lacks. */
  readonly doubts: readonly string[];
  /** The stack file gives a share that has survived another place, on which its applications would start empty. */
  readonly refusals: readonly string[];
}

export function surveyShares(
  settings: Settings,
  resources: readonly Resource[],
  views: readonly MachineView[] = [],
): ShareSurvey {
  const shares: Record<string, ShareFate> = {};
  const refusals: string[] = [];
  const doubts = machineSharesOf(settings).flatMap((share) => {
    const former = deployedPlace(share, resources) ?? beforeRename(share, settings, resources);
    const { node, answer, volumes } = views.find((one) => one.node.name === share.node) ?? {};
    const doubt =
      node && answer && "disks" in answer && shareDoubt(settings, share, node, answer, resources);
    // Without the former place, only a new partition is certain to lack the files.
    const isThere = exists(former ?? share, views);
    const isMoved = former && whereIs(former) !== whereIs(share);
    if (share.filesystem && exists(share, views) === false) shares[shareName(share)] = "missing";
    else if (isThere === false) shares[shareName(share)] = "lost";
    else if (former && isThere) shares[shareName(share)] = "survived";
    else if (former && !isMoved && volumes === "unknown") shares[shareName(share)] = "silent";
    const fate = shares[shareName(share)];
    if (former && fate) shares[shareName(former)] = fate;
    if (isMoved && isThere) {
      refusals.push(
        `hybrid:${shareKey(share)}: its files are still on ${whereIs(former)}, got ${whereIs(share)}. Fix: name the former place again. If that disk is dead, unplug it`,
      );
    }
    return doubt ? `${share.node}: ${doubt.cause}. Fix: ${doubt.fix}` : [];
  });
  return { shares, doubts, refusals };
}

/** For the plan. */
export const survivalNotes = ({ shares = {} }: Pick<Loss, "shares">): readonly string[] =>
  Object.entries(shares)
    .filter(([, fate]) => ["survived", "silent"].includes(fate))
    .map(
      ([name, fate]) =>
        `The share ${name} ${fate === "silent" ? "cannot be checked" : "has survived"}, and stays as it is.`,
    );
