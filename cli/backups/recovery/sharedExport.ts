import { appsIn } from "../../../config/apps/resolved";
import {
  exportsOf,
  placeOf,
  savedDirectoriesOf,
  sharedDirectoriesOf,
} from "../../../config/apps/shares";
import { backupMark } from "../../../config/backups/claims";
import { type JsonObject, mergeJson, objectAt, textAt } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { sharedStorageClass } from "../../../config/sharedStorageSchema";
import { sharedClaimName } from "../../../config/sharedVolume";
import type { DataContext, Loss } from "../loss/loss";
import { manifestOf, patch } from "../loss/manifest";
import type { LostPart, Recovery, SavedExport, Waiting } from "../loss/record";
import { groupBy } from "../../base/groupBy";
import { nameOf, namespaceOf } from "../../stack/cluster/objects";

/* The NFS exports behind the class `shared`. Each claim of that class counts as a whole export, and no vendor knows its fate. */

export const isSharedClaim = (claim: JsonObject): boolean =>
  textAt(claim, "spec", "storageClassName") === sharedStorageClass;

/** Whether the program creates a claim of this name, which follows from the server and the path. */
const isOfProgram = (name = ""): boolean => /^shared-[\da-f]{8}$/.test(name);

/** The export or the directory of each claim that the program creates. */
const placesOf = (settings: Settings): ReadonlyMap<string, string> =>
  new Map(
    [...exportsOf(settings), ...savedDirectoriesOf(settings)].map((one) => [
      sharedClaimName(one),
      placeOf(one),
    ]),
  );

/** The name of the program's claim for the same export. Git and Helm get only that of `hybrid:sharedStorage`. */
const programsName = (name: string | undefined, { sharedStorage }: Settings): string =>
  isOfProgram(name) ? (name ?? "") : sharedStorage ? sharedClaimName(sharedStorage) : "";

/** Whether the stack will have a claim with the name of this backup. */
export const hasItsClaim = (settings: Settings, { name }: LostPart): boolean =>
  placesOf(settings).has(programsName(name, settings));

type Found = Pick<SavedExport, "namespace" | "part">;

function savedExportOf(
  newest: Found,
  { storage, isNewCluster }: Loss,
  target: Settings,
): SavedExport {
  const { namespace, part } = newest;
  const key = programsName(part.name, target);
  const all = storage.claims.filter(
    (claim) => isSharedClaim(claim) && programsName(nameOf(claim), target) === key,
  );
  const apps = appsIn(target).filter((app) =>
    sharedDirectoriesOf(app, target).some(
      (one) => one.storage && sharedClaimName(one.storage) === key,
    ),
  );
  const missing = all
    .filter((claim) => namespaceOf(claim) === namespace && nameOf(claim) === part.name)
    .filter(() => isNewCluster && !isOfProgram(part.name));
  const claims = missing.map((claim) => {
    const manifest = manifestOf(claim, "persistentvolumeclaims");
    const volume = textAt(claim, "spec", "volumeName");
    const object = objectAt(mergeJson(manifest.object, { spec: { volumeName: volume } }));
    return { ...manifest, object, volume, node: "", isReplica: false };
  });
  const namespaces = storage.namespaces
    .filter((one) => missing.map(namespaceOf).includes(nameOf(one)))
    .map((one) => manifestOf(one, "namespaces"));
  const users = [...new Set([...all.map(namespaceOf), ...apps.map(({ name }) => name)])];
  const place = placesOf(target).get(key) ?? part.name ?? "";
  return { namespace, part: { ...part, place }, users, creates: { claims, namespaces } };
}

/** @param found the last backup of each claim of an export. @returns the newest of each export */
export const savedExportsOf = (
  found: readonly Found[],
  loss: Loss,
  target: Settings,
): readonly SavedExport[] =>
  [...groupBy(found, ({ part }) => programsName(part.name, target)).values()]
    .flatMap((own) => own.toSorted((a, b) => a.part.time.localeCompare(b.part.time)).slice(-1))
    .map((newest) => savedExportOf(newest, loss, target));

/** Whether the owner has called this export lost. */
export const isWritten = ({ waiting }: Recovery, { namespace, part }: SavedExport): boolean =>
  waiting.some(
    ({ name, parts }) => name === namespace && parts.some((one) => one.name === part.name),
  );

export const writesExport = ({ waiting }: Recovery): boolean =>
  waiting.some(({ parts }) => parts.some(({ isShared }) => isShared));

/** The plan after the owner has called an export lost. */
export function withLostExport(recovery: Recovery, saved: SavedExport): Recovery {
  const { namespace, part, users, creates } = saved;
  const added = [...new Set([namespace, ...users])]
    .filter((name) => !recovery.waiting.some((one) => one.name === name))
    .map((name): Waiting => ({ name, parts: [], stores: [], isMatched: false, jobs: [] }));
  const awaitedBy = (name: string): readonly string[] =>
    (recovery.waiting.find((one) => one.name === name)?.exportsOf ?? []).flatMap((one) => [
      one,
      ...awaitedBy(one),
    ]);
  // Two namespaces must not wait for each other.
  const waits = (name: string): boolean =>
    users.includes(name) && !awaitedBy(namespace).includes(name);
  const waiting = [...recovery.waiting, ...added].map((one) => {
    if (one.name === namespace) return { ...one, parts: [...one.parts, part] };
    return waits(one.name) ? { ...one, exportsOf: [...(one.exportsOf ?? []), namespace] } : one;
  });
  return {
    ...recovery,
    waiting,
    namespaces: [...recovery.namespaces, ...creates.namespaces],
    claims: [...recovery.claims, ...creates.claims],
  };
}

/** The program and Helm create their claims without the owner's annotation, and the backups would end. */
export async function keepOptIns(context: DataContext, { optedIn = [] }: Recovery): Promise<void> {
  for (const path of optedIn)
    await patch(context, path, { metadata: { annotations: { [backupMark]: "true" } } });
}
