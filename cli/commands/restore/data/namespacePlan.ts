import { backedUpPaths } from "../../../../components/apps/volumeBackup";
import { searchSettings } from "../../../../components/backup/claims/search";
import { appsIn } from "../../../../config/apps/resolved";
import { bucketJobName, bucketRepository } from "../../../../config/backups/buckets";
import { backupMark, tenantNamespacesOf } from "../../../../config/backups/claims";
import { inventoryOf } from "../../../../config/backups/inventory";
import { type JsonObject, objectAt, textAt } from "../../../../config/json";
import { volumeName } from "../../../../config/planning/appNames";
import { namespaceOwners } from "../../../../config/planning/installedParts";
import type { Settings } from "../../../../config/schema";
import { sharedStorageClass } from "../../../../config/sharedStorageSchema";
import { findClaims } from "../../../backups/data/claims/search";
import { areLost, claimsOfCluster, clusterOf, isLost, type Loss } from "../../../backups/loss/loss";
import type { LostStore, LostPart, Waiting } from "../../../backups/loss/record";
import type { Store } from "../../../backups/loss/store";
import { nameOf, namespaceOf, qualifiedName } from "../../../stack/cluster/objects";
import { bucketsOf } from "./stores";
import { partTitle } from "./text";

interface Facts {
  readonly settings: Settings;
  readonly loss: Loss;
  /** The lost ones. */
  readonly stores: readonly (Store & LostStore)[];
  readonly isOfStore: (claim: JsonObject) => boolean;
  /** The time of the last backup in each. */
  readonly repositories: ReadonlyMap<string, string>;
}

/** Without a time, it has no backup. */
type Wanted = Omit<LostPart, "time"> & { readonly time?: string | undefined };

/** Only `hybrid:backup` marks them. Without it, nothing else of a namespace is in a repository. */
function isOfApp(claim: JsonObject, settings: Settings): boolean {
  const annotations = objectAt(claim, "metadata", "annotations");
  if (settings.backup !== undefined) return annotations[backupMark] === "application";
  return (
    annotations["pulumi.com/skipAwait"] === "true" &&
    !namespaceOwners(settings).has(namespaceOf(claim))
  );
}

function ofClaims(name: string, claims: readonly JsonObject[], facts: Facts): readonly Wanted[] {
  const { settings, loss, repositories } = facts;
  const time = repositories.get(name);
  const app = appsIn(settings).find((one) => one.name === name);
  const listed = { namespaces: loss.storage.namespaces, claims, reports: [] };
  const saved = settings.backup
    ? findClaims(listed, searchSettings(settings)).map((one) => one.name)
    : [];
  const parts = claims.flatMap((claim): readonly Wanted[] => {
    if (isOfApp(claim, settings)) {
      const isSaved =
        app === undefined || backedUpPaths(app).map(volumeName).includes(nameOf(claim));
      return [isSaved ? { kind: "volumes", time } : { kind: "claim", name: nameOf(claim) }];
    }
    const cluster = clusterOf(claim);
    if (cluster !== "" && !areLost(loss, claimsOfCluster(loss, name, cluster))) return [];
    const own = cluster || nameOf(claim);
    return [
      { kind: cluster ? "dump" : "claim", name: own, time: saved.includes(own) ? time : undefined },
    ];
  });
  return [...new Map(parts.map((part) => [partTitle(part), part])).values()];
}

/** What one namespace gets back, and what it has lost without a backup. */
export function planNamespace(
  name: string,
  facts: Facts,
): { readonly waiting: Waiting | undefined; readonly withoutBackup: readonly string[] } {
  const { settings, loss, repositories, isOfStore } = facts;
  const buckets = bucketsOf(settings)?.claim;
  // Its claims return bucket by bucket.
  if (name === buckets?.namespace) return { waiting: undefined, withoutBackup: [] };
  const isTenant = tenantNamespacesOf(settings).includes(name);
  const entries = inventoryOf(settings).filter(({ namespace }) => namespace === name);
  const claims = loss.storage.claims.filter(
    (claim) =>
      namespaceOf(claim) === name &&
      !isOfStore(claim) &&
      textAt(claim, "spec", "storageClassName") !== sharedStorageClass,
  );
  const lost = claims.filter((claim) => isLost(loss, claim));
  const hasBucket = buckets !== undefined && entries.some(({ kind }) => kind === "bucket");
  const bucket: Wanted = { kind: "bucket", time: repositories.get(bucketRepository(name)) };
  const isBucketLost =
    hasBucket &&
    areLost(
      loss,
      loss.storage.claims.filter(
        (one) => qualifiedName(one) === qualifiedName({ metadata: buckets }),
      ),
    );
  // After `hybrid destroy`, only a backup of the objects names the claims. The program creates them again.
  const isUnlisted =
    loss.isNewCluster &&
    !claims.some((claim) => isOfApp(claim, settings)) &&
    repositories.has(name) &&
    appsIn(settings).some((app) => app.name === name && backedUpPaths(app).length > 0);
  const wanted = [
    ...(isTenant && loss.isNewCluster
      ? [{ kind: "objects", time: loss.storage.backup?.time } as const]
      : []),
    ...(isUnlisted ? [{ kind: "volumes", time: repositories.get(name) } as const] : []),
    ...ofClaims(name, lost, facts),
    ...(isBucketLost ? [bucket] : []),
  ];
  const parts = wanted.filter((part): part is LostPart => part.time !== undefined);
  const stores = facts.stores.filter(({ users }) => users.includes(name));
  const hasDatabase =
    entries.some(({ backup }) => backup.by === "barman") && stores.every(({ backup }) => backup);
  // A volume that has survived is of today, and is not overwritten.
  const isMatched = !isTenant && lost.length === claims.length && (hasBucket || hasDatabase);
  const time = isMatched
    ? (parts[0]?.time ?? (stores.length > 0 ? loss.at : undefined))
    : undefined;
  if (time !== undefined && hasBucket && !isBucketLost && bucket.time !== undefined)
    parts.push({ kind: "bucket", time: bucket.time, survives: true });
  if (time !== undefined && hasDatabase)
    parts.push({ kind: "database", time, ...(stores.length === 0 && { survives: true }) });
  const awaited = stores.filter(({ backup }) => backup !== undefined).map((store) => store.name);
  const jobs = hasBucket ? [`${buckets.namespace}/${bucketJobName(name)}`] : [];
  return {
    waiting:
      parts.length + awaited.length > 0
        ? { name, parts, stores: awaited, isMatched, jobs }
        : undefined,
    withoutBackup: wanted
      .filter((part) => part.time === undefined)
      .map((part) => `${partTitle(part)} of ${name}`),
  };
}
