import { posix } from "node:path";
import { FixableError } from "../../../base/fixableError";
import { isOnMachine, shareKey } from "../../../config/model/storage/machineShares";
import { appsIn } from "../../../platform/apps/model/resolved";
import { exportsOf, machineSharesOf, placeOf } from "../../../config/model/storage/shares";
import {
  inheritedBackupsOf,
  sharedDirectoriesOf,
} from "../../../platform/apps/model/sharedDirectories";
import {
  savedDirectoriesOf,
  savedExportsOf,
  unsavedLibrariesOf,
} from "../../../platform/backups/model/shareBackups";
import { backupMark } from "../../../platform/backups/model/claimBackups";
import { mergeJson, objectAt } from "../../../base/json";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import type { Settings } from "../../../config/sections/settings";
import {
  type AnyShare,
  sharedStorageClass,
  sharesNamespace,
} from "../../../config/sections/sharedStorage";
import {
  savedClaimName,
  savedNameIn,
  sharedClaimName,
} from "../../../config/model/storage/sharedVolume";
import { isSkippedBy } from "../../../platform/backups/model/skipPatterns";
import type { DataContext, Loss, ShareFate } from "../loss/loss";
import { manifestOf, patch } from "../loss/manifest";
import type { LostPart, Recovery, SavedExport, Waiting } from "../loss/record";
import { checksumOf } from "../../base/files/checksum";
import { nameOf, namespaceOf, storageClassOf, volumeNameOf } from "../../stack/cluster/objects";
import {
  type Destination,
  destinationsOf,
  type Layout,
  layoutOf,
  overlaps,
  pathIn,
  shareAt,
} from "./sharePlaces";

/* The shares behind the class `shared`. Each claim of that class counts as a whole share. Only its owner knows the fate of an NFS export. */

export const isSharedClaim = (claim: PersistentVolumeClaim): boolean =>
  storageClassOf(claim) === sharedStorageClass;

/** The claim through which the program backs up the same files. Git and Helm get only `hybrid:sharedStorage`. */
const programsName = (name: string | undefined, { sharedStorage }: Settings): string =>
  savedNameIn(name) ?? (sharedStorage ? savedClaimName(sharedStorage) : "");

/** The share to which a part is written. */
export const shareOfPart = (settings: Settings, { place }: LostPart): AnyShare | undefined =>
  shareAt(settings, place);

const fateOf = ({ shares }: Loss, share: AnyShare | undefined): ShareFate | undefined =>
  share && shares?.[placeOf(share)];

/** The last backup of a claim of a share. */
export interface Found extends Pick<SavedExport, "namespace" | "part"> {
  /** The lost cluster no longer had the claim. */
  readonly isFormer: boolean;
}

/** Whether the stack will have the claim of a backup. Git, Helm and `custom/` create their own. */
function hasClaim({ namespace, part: { name = "" } }: Found, target: Settings): boolean {
  if (!savedNameIn(name)) return true;
  if (namespace === sharesNamespace)
    return savedExportsOf(target).map(savedClaimName).includes(name);
  const app = appsIn(target).find((candidate) => candidate.name === namespace);
  if (app === undefined)
    return exportsOf(target)
      .map(savedClaimName)
      .includes(savedNameIn(name) ?? "");
  return (
    inheritedBackupsOf(app, target).map(savedClaimName).includes(name) ||
    sharedDirectoriesOf(app, target).some(
      ({ storage }) => storage && sharedClaimName(storage) === name,
    )
  );
}

interface Match extends Found, Destination, Pick<SavedExport, "isAmbiguous"> {
  /** The place that was backed up, if it is known. */
  readonly from: string | undefined;
}

/** Whether the directory `below` of a backup, written to `place`, has another place. */
export function isInBackup(
  { part, place, below }: Pick<Match, "part" | "place" | "below">,
  inner: string,
): boolean {
  const path = pathIn(place, inner);
  if (path === undefined) return false;
  const directory = posix.join(below, path);
  return directory === "." || !isSkippedBy(part.skips ?? "", directory);
}

/** Where each backup belongs. A backup without a match is offered to each place that should have one, and has none. */
function matchesOf(found: readonly Found[], former: Layout, target: Settings): readonly Match[] {
  const places = new Map([...former.places, ...layoutOf(target).places]);
  const all = found
    .map((backup) => ({ ...backup, from: places.get(programsName(backup.part.name, target)) }))
    .toSorted((a, b) => b.part.time.localeCompare(a.part.time));
  const isCurrent = (backup: Found): boolean => !backup.isFormer || hasClaim(backup, target);
  const newest = [
    ...Map.groupBy(
      all,
      (backup) => `${isCurrent(backup)} ${backup.from ?? backup.part.name ?? ""}`,
    ).values(),
  ].flatMap((own) => own.slice(0, 1));
  const matches = newest.flatMap((backup) => {
    if (!backup.from || !isCurrent(backup)) return [];
    return destinationsOf(backup.from, former, target)
      .map((to) => ({ ...backup, ...to }))
      .filter((match) => isInBackup(match, match.place));
  });
  const isCovered = (place: string): boolean =>
    matches.some((match) => isInBackup(match, place) || pathIn(place, match.place));
  // The backup of the whole share has left out a directory that had its own.
  const mounted = layoutOf(target).mounts.map(({ place }) => place);
  const leftOut = newest
    .flatMap(({ from }) => from ?? [])
    .filter((from) => mounted.includes(from) && matches.some(({ place }) => pathIn(place, from)));
  const lacking = [...new Set([...savedDirectoriesOf(target).map(placeOf), ...leftOut])].filter(
    (place) => !isCovered(place),
  );
  const guessedPlaces = (from = ""): readonly string[] => {
    const isLacking = from !== "" && lacking.some((place) => overlaps(place, from));
    return isLacking && shareAt(target, from) ? [from] : lacking;
  };
  const guesses = newest
    .filter(({ part }) => !matches.some((match) => match.part === part))
    .flatMap((backup) =>
      guessedPlaces(backup.from).map((place) => ({
        ...backup,
        place,
        below: ".",
        isAmbiguous: true,
      })),
    );
  const hasRival = (match: Match): boolean =>
    matches.some((rival) => rival !== match && rival.place === match.place);
  return [...matches.map((match) => ({ ...match, isAmbiguous: hasRival(match) })), ...guesses];
}

function savedExportOf(match: Match, loss: Loss, target: Settings): SavedExport {
  const { storage, isNewCluster } = loss;
  const { namespace, part, place, below, isAmbiguous } = match;
  const { mounts, places } = layoutOf(target);
  const all = storage.claims.filter(
    (claim) => isSharedClaim(claim) && places.get(programsName(nameOf(claim), target)) === place,
  );
  const apps = mounts.filter((mount) => overlaps(mount.place, place)).map(({ app }) => app);
  const missing = all
    .filter((claim) => namespaceOf(claim) === namespace && nameOf(claim) === part.name)
    .filter(() => isNewCluster && !savedNameIn(part.name));
  const claims = missing.map((claim) => {
    const manifest = manifestOf(claim, "persistentvolumeclaims");
    const volume = volumeNameOf(claim);
    const object = objectAt(mergeJson(manifest.object, { spec: { volumeName: volume } }));
    return { ...manifest, object, volume, node: "", isReplica: false };
  });
  const namespaces = storage.namespaces
    .filter((object) => missing.map(namespaceOf).includes(nameOf(object)))
    .map((object) => manifestOf(object, "namespaces"));
  const users = [...new Set([...all.map(namespaceOf), ...apps])];
  const share = shareAt(target, place);
  const moved = { claim: part.name ?? "", from: match.from ?? part.name ?? "", below };
  const isMoved = match.from !== place || below !== "." || !hasClaim(match, target);
  const missingDisk = fateOf(loss, share) === "missing" && share?.filesystem;
  const libraries = (share && part.skips ? unsavedLibrariesOf(share, target) : []).map(placeOf);
  return {
    namespace,
    ...(share && { share: placeOf(share), libraries }),
    part: {
      ...part,
      place,
      ...(isMoved && {
        moved,
        name: `restore-${checksumOf([moved.claim, below, place].join()).slice(0, 8)}`,
      }),
      ...(share && isOnMachine(share) && { isOnMachine: true }),
      ...(missingDisk && { missingDisk }),
    },
    users,
    ...(isAmbiguous && { isAmbiguous }),
    creates: { claims, namespaces },
  };
}

/** Files that have survived at their former place need no backup, unless their new place is known to lack them. */
function mayBeLost({ from, place, isFormer }: Match, loss: Loss, target: Settings): boolean {
  const fate = fateOf(loss, shareAt(target, place));
  const former = from && !isFormer ? loss.shares?.[from.replace(/\/.*/, "")] : fate;
  return fate === "lost" || fate === "missing" || (former !== "survived" && former !== "silent");
}

/* The lines of `Recovery.withoutBackup` about a lost share. The record of a restore stores them as text. */
const wholeShareLine = (share: string): string => `the share ${share}`;
const otherDirectoriesLine = (share: string): string =>
  `the other directories of the share ${share}`;

/** What still starts empty after a backup is written to a place: a whole share, or a directory of it. */
function emptyAfterWriting(
  { part: { place = "" }, share = place, libraries = [] }: SavedExport,
  withoutBackup: readonly string[],
): readonly string[] {
  const [whole, rest] = [wholeShareLine(share), otherDirectoriesLine(share)];
  if (pathIn(share, place) === ".") {
    const others = withoutBackup.filter((line) => line !== whole && line !== rest);
    return [...others, ...libraries.map((library) => `the media library ${library}`)];
  }
  return withoutBackup.map((line) => (line === whole ? rest : line));
}

/** Adds the backups of shares to a plan. It writes those that are known to be lost, and names what has no backup. */
export function withShares(
  recovery: Recovery,
  found: readonly Found[],
  loss: Loss,
  target: Settings,
  former: Layout,
): Recovery {
  const matches = matchesOf(found, former, target);
  const savedExports = matches
    .filter((match) => mayBeLost(match, loss, target))
    .map((match) => savedExportOf(match, loss, target));
  const leftOut = found.flatMap(({ namespace, part, isFormer }) => {
    const key = programsName(part.name, target);
    const own = matches.filter((match) => programsName(match.part.name, target) === key);
    if (own.some(({ below }) => below === ".") || (isFormer && !loss.isNewCluster)) return [];
    return `${own.length > 0 ? "the other" : "the shared"} directories in ${former.places.get(key) ?? part.name ?? ""} of ${namespace}: have no place in the stack file`;
  });
  const places = savedExports.map(({ part }) => part.place ?? "");
  const unsaved = machineSharesOf(target).filter((share) => !places.includes(placeOf(share)));
  const isPartlySaved = (share: AnyShare): boolean =>
    places.some((savedPlace) => savedPlace.startsWith(`${placeOf(share)}/`));
  // A new cluster would wait in vain for the pods that mount it.
  const absent = unsaved.find(
    (share) => fateOf(loss, share) === "missing" && !isPartlySaved(share),
  );
  if (absent && loss.isNewCluster) {
    throw new FixableError(
      `hybrid:${shareKey(absent)}.filesystem: ${absent.node} lacks this disk, and the share has no backup, got "${absent.filesystem ?? ""}"`,
      "connect it. If it is dead, remove this key: the share then starts as an empty directory beside the volumes",
    );
  }
  const lostShares = exportsOf(target)
    .filter((share) => fateOf(loss, share) === "lost")
    .map(placeOf);
  return savedExports
    .filter(
      ({ part, isAmbiguous }) => !isAmbiguous && fateOf(loss, shareOfPart(target, part)) === "lost",
    )
    .reduce(withLostExport, {
      ...recovery,
      savedExports,
      leftOut: [...recovery.leftOut, ...leftOut],
      lostShares,
      withoutBackup: [...recovery.withoutBackup, ...lostShares.map(wholeShareLine)],
    });
}

/** Whether the plan counts this share as lost. */
export const isWritten = ({ waiting }: Recovery, { namespace, part }: SavedExport): boolean =>
  waiting.some(
    ({ name, parts }) => name === namespace && parts.some((written) => written.name === part.name),
  );

export const writesExport = ({ waiting }: Recovery): boolean =>
  waiting.some(({ parts }) => parts.some(({ isShared }) => isShared));

/** The plan after the owner has called an export lost. */
export function withLostExport(recovery: Recovery, saved: SavedExport): Recovery {
  const { namespace, part, users, creates } = saved;
  const added = [...new Set([namespace, ...users])]
    .filter((name) => !recovery.waiting.some((waiting) => waiting.name === name))
    .map((name): Waiting => ({ name, parts: [], stores: [], isMatched: false, jobs: [] }));
  const awaitedBy = (name: string): readonly string[] =>
    (recovery.waiting.find((waiting) => waiting.name === name)?.exportsOf ?? []).flatMap(
      (awaited) => [awaited, ...awaitedBy(awaited)],
    );
  // Two namespaces must not wait for each other.
  const waits = (name: string): boolean =>
    users.includes(name) && !awaitedBy(namespace).includes(name);
  const waiting = [...recovery.waiting, ...added].map((entry) => {
    if (entry.name === namespace) return { ...entry, parts: [...entry.parts, part] };
    return waits(entry.name)
      ? { ...entry, exportsOf: [...(entry.exportsOf ?? []), namespace] }
      : entry;
  });
  return {
    ...recovery,
    waiting,
    withoutBackup: emptyAfterWriting(saved, recovery.withoutBackup),
    lostShares: [...new Set([recovery.lostShares ?? [], saved.share ?? []].flat())],
    namespaces: [...recovery.namespaces, ...creates.namespaces],
    claims: [...recovery.claims, ...creates.claims],
  };
}

/** The program and Helm create their claims without the owner's annotation, and the backups would end. */
export async function keepOptIns(context: DataContext, { optedIn }: Recovery): Promise<void> {
  for (const path of optedIn)
    await patch(context, path, { metadata: { annotations: { [backupMark]: "true" } } });
}
