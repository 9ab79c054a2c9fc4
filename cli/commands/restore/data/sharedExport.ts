import { appsIn } from "../../../../config/apps/resolved";
import { backupMark } from "../../../../config/backups/claims";
import { type JsonObject, mergeJson, objectAt, textAt } from "../../../../config/json";
import type { Settings } from "../../../../config/schema";
import { sharedStorageClass } from "../../../../config/sharedStorageSchema";
import { sharedClaimName } from "../../../../config/sharedVolume";
import type { DataContext, Loss } from "../../../backups/loss/loss";
import { manifestOf, patch } from "../../../backups/loss/manifest";
import type { LostPart, Recovery, SavedExport, Waiting } from "../../../backups/loss/record";
import { nameOf, namespaceOf } from "../../../stack/cluster/objects";

/* The NFS export behind the class `shared`. Each claim of that class is the whole export, and no vendor knows its fate. */

export const isSharedClaim = (claim: JsonObject): boolean =>
  textAt(claim, "spec", "storageClassName") === sharedStorageClass;

/** Whether the program creates a claim of this name, which follows from the server and the path. */
const isOfProgram = (name = ""): boolean => /^shared-[\da-f]{8}$/.test(name);

/** Whether the stack will have a claim with the name of this backup. */
export const hasItsClaim = ({ sharedStorage }: Settings, { name }: LostPart): boolean =>
  sharedStorage !== undefined && (!isOfProgram(name) || name === sharedClaimName(sharedStorage));

/** @param found the last backup of each claim of the export */
export function savedExportOf(
  found: readonly Pick<SavedExport, "namespace" | "part">[],
  { storage, isNewCluster }: Loss,
  target: Settings,
): SavedExport | undefined {
  const newest = found.toSorted((a, b) => a.part.time.localeCompare(b.part.time)).at(-1);
  if (newest === undefined) return undefined;
  const { namespace, part } = newest;
  const all = storage.claims.filter(isSharedClaim);
  const apps = appsIn(target).filter(({ shared = {} }) => Object.keys(shared).length > 0);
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
  return { ...newest, users, creates: { claims, namespaces } };
}

export const writesExport = ({ waiting }: Recovery): boolean =>
  waiting.some(({ parts }) => parts.some(({ isShared }) => isShared));

/** The plan after the owner has called the export lost. */
export function withLostExport(recovery: Recovery, saved: SavedExport): Recovery {
  const { namespace, part, users, creates } = saved;
  const added = users
    .filter((name) => !recovery.waiting.some((one) => one.name === name))
    .map((name): Waiting => ({ name, parts: [], stores: [], isMatched: false, jobs: [] }));
  const waiting = [...recovery.waiting, ...added].map((one) => {
    if (one.name === namespace) return { ...one, parts: [...one.parts, part] };
    return users.includes(one.name) ? { ...one, exportOf: namespace } : one;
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
