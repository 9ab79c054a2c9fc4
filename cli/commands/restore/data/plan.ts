import { randomUUID } from "node:crypto";
import { nodeAnnotation } from "../../../../components/backup/claims/search";
import { appsIn } from "../../../../config/apps/resolved";
import { tenantNamespacesOf } from "../../../../config/backups/claims";
import { inventoryOf } from "../../../../config/backups/inventory";
import { type JsonObject, textAt } from "../../../../config/json";
import type { Settings } from "../../../../config/schema";
import { snapshotFiles } from "../../../backups/data/bucketFiles";
import { lastUntil } from "../../../backups/loss/files";
import {
  areLost,
  type BucketContext,
  claimsOfCluster,
  clusterOf,
  isLost,
  isRebound,
  type Loss,
} from "../../../backups/loss/loss";
import { type Manifest, manifestOf } from "../../../backups/loss/manifest";
import type { Recovery } from "../../../backups/loss/record";
import { nameOf, namespaceOf } from "../../../stack/cluster/objects";
import { planNamespace } from "./namespacePlan";
import { storesOf } from "./stores";

/** The time of the last upload to each repository. */
async function repositoryTimes(
  context: BucketContext,
  at?: string,
): Promise<ReadonlyMap<string, string>> {
  const { appBackups: bucket } = context.settings;
  if (bucket === undefined) return new Map();
  const files = await snapshotFiles(context, bucket);
  // Only restic knows the time of a snapshot, so a later upload can have an earlier one too.
  const early = files.filter(({ time }) => at === undefined || Date.parse(time) <= Date.parse(at));
  return new Map(
    [...files.toReversed(), ...early].map(({ id, time }) => [id.replace(/\/.*/, ""), time]),
  );
}

/** Applications and tenants. */
const ownersIn = (settings: Settings): readonly string[] => [
  ...appsIn(settings).map(({ name }) => name),
  ...tenantNamespacesOf(settings),
];

/**
 * Decides what returns from which backup. It only reads the bucket.
 *
 * @param target the stack that gets the data, if it is not that of the backups
 */
export async function planRecovery(
  context: BucketContext,
  loss: Loss,
  target: Settings = context.settings,
): Promise<Recovery> {
  const { settings } = context;
  const { isNewCluster, at, storage, volumes } = loss;
  const all = storesOf(settings);
  const wanted = storesOf(target).map(({ name }) => name);
  const stores = await Promise.all(
    all
      .filter(
        ({ name, owns }) => wanted.includes(name) && areLost(loss, storage.claims.filter(owns)),
      )
      .map(async (store) => ({
        ...store,
        backup: lastUntil(await store.list(context), store.isContinuous ? undefined : at),
      })),
  );
  const isOfStore = (claim: JsonObject): boolean => all.some(({ owns }) => owns(claim));
  const facts = {
    settings,
    loss,
    stores,
    isOfStore,
    repositories: await repositoryTimes(context, at),
  };
  const dropped = ownersIn(settings).filter((name) => !ownersIn(target).includes(name));
  const names = new Set([
    ...ownersIn(settings),
    ...inventoryOf(settings).flatMap(({ namespace }) => namespace ?? []),
    ...storage.claims.map(namespaceOf),
  ]);
  const plans = [...names]
    .filter((name) => !dropped.includes(name))
    .map((name) => planNamespace(name, facts));
  const waiting = plans.flatMap((plan) => plan.waiting ?? []);
  const adopted = storage.claims.filter(
    (claim) => isNewCluster && clusterOf(claim) !== "" && isRebound(loss, claim),
  );
  const used = [...waiting.map(({ name }) => name), ...adopted.map(namespaceOf)];
  const ofClaim = (claim: JsonObject): Manifest => manifestOf(claim, "persistentvolumeclaims");
  return {
    id: randomUUID(),
    isNewCluster,
    at,
    volumes,
    objects: storage.backup?.id,
    stores: stores
      .filter(({ backup }) => backup !== undefined || !isNewCluster)
      .map(({ name, title, job, backup }) => ({ name, title, job, backup })),
    waiting,
    namespaces: storage.namespaces
      .filter((one) => used.includes(nameOf(one)))
      .map((one) => manifestOf(one, "namespaces")),
    claims: storage.claims
      .filter((claim) => isLost(loss, claim))
      .map((claim) => ({
        ...ofClaim(claim),
        volume: textAt(claim, "spec", "volumeName"),
        node: textAt(claim, "metadata", "annotations", nodeAnnotation),
        isReplica: isOfStore(claim) || clusterOf(claim) !== "",
      })),
    databases: storage.databases.flatMap((one) => {
      const claims = claimsOfCluster(loss, namespaceOf(one), nameOf(one));
      const isComposed = textAt(one, "metadata", "labels", "crossplane.io/composite") !== "";
      if (claims.length === 0 || !areLost(loss, claims)) return [];
      return {
        ...manifestOf(one, "clusters"),
        isRecreated: !isComposed && !claims.some(isOfStore),
      };
    }),
    adopted: adopted.map(ofClaim),
    withoutBackup: [
      ...stores.filter(({ backup }) => backup === undefined).map(({ title }) => title),
      ...plans.flatMap(({ withoutBackup }) => withoutBackup),
      ...(isNewCluster && storage.backup === undefined
        ? [
            "the list of the claims of tenants, Git and Helm: restore them with 'hybrid app restore <namespace>'",
          ]
        : []),
      ...dropped.map((name) => `${name}: is not in the new stack file`),
    ],
  };
}
