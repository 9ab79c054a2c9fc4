import { randomUUID } from "node:crypto";
import { nodeAnnotation } from "../../../platform/backups/components/claims/search";
import { appsIn } from "../../../platform/apps/model/resolved";
import { backupMark, tenantNamespacesOf } from "../../../platform/backups/model/claimBackups";
import { inventoryOf } from "../../../platform/backups/model/inventory";
import type { PersistentVolumeClaim } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { csiDrivers } from "../../../config/model/storage/volumeClasses";
import type { Settings } from "../../../config/sections/settings";
import { sharesNamespace } from "../../../config/sections/sharedStorage";
import { lastUntil } from "../loss/files";
import {
  areLost,
  type BucketContext,
  claimOfVolume,
  claimsOfCluster,
  clusterOf,
  isLost,
  isMoved,
  isRebound,
  type Loss,
} from "../loss/loss";
import { type Manifest, manifestOf } from "../loss/manifest";
import type { Recovery } from "../loss/record";
import {
  annotationOf,
  labelOf,
  nameOf,
  namespaceOf,
  qualifiedName,
  volumeNameOf,
} from "../../stack/cluster/objects";
import type { Resource } from "../../stack/state/resources";
import { driverOfVolume } from "../../stack/vendors/diskIdentity";
import { type Facts, type NamespacePlan, planNamespace } from "./namespacePlan";
import { repositoriesOf } from "./repositories";
import { withShares } from "./sharedExport";
import { deployedLayout } from "./sharePlaces";
import { storesOf } from "./stores";

export interface PlanOptions {
  /** The stack that gets the data, if it is not that of the backups. */
  readonly target?: Settings;
  /** The names of `--skip`. Their backups need not be readable. */
  readonly skipped?: readonly string[];
  /** False for a command without `--skip`, whose errors must not offer it. */
  readonly offersSkip?: boolean;
  /** The applications of the state, if it is known to have all. */
  readonly deployedApps?: readonly string[] | undefined;
  /** Of the state, which has the former places of the shares. */
  readonly resources?: readonly Resource[];
}

const unusableText = (name: string, error: unknown, offersSkip: boolean): string =>
  messageOf(error) + (offersSkip ? `. To start ${name} without its data, add --skip ${name}` : "");

/** @throws Error with the problem of each namespace whose backups cannot be used */
async function planNamespaces(
  names: readonly string[],
  facts: Facts,
  skipped: readonly string[],
  offersSkip: boolean,
): Promise<readonly NamespacePlan[]> {
  const problems: string[] = [];
  const plans = names.map((name) =>
    planNamespace(name, facts).catch(async (error: unknown) => {
      if (!skipped.includes(name)) problems.push(unusableText(name, error, offersSkip));
      const repositories = { names: [], snapshots: () => Promise.resolve([]) };
      const { waiting, shared } = await planNamespace(name, { ...facts, repositories });
      const empty = { name, parts: [], stores: [], isMatched: false, jobs: [] };
      const leftOut = [`${name}: is skipped. 'hybrid backups ${name}' lists its backups`];
      return { waiting: waiting ?? empty, withoutBackup: [], leftOut, shared };
    }),
  );
  const result = await Promise.all(plans);
  if (problems.length > 0) throw new Error(problems.join("\n"));
  return result;
}

/** Applications and tenants. */
const ownersIn = (settings: Settings): readonly string[] => [
  ...appsIn(settings).map(({ name }) => name),
  ...tenantNamespacesOf(settings),
];

/** Decides what returns from which backup, before `matchDatabases`. It only reads the bucket. */
export async function planRecovery(
  context: BucketContext,
  loss: Loss,
  {
    target = context.settings,
    skipped = [],
    offersSkip = true,
    deployedApps,
    resources = [],
  }: PlanOptions = {},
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
      .map(async (store) => {
        const { name, isContinuous } = store;
        const backups = await store.list(context, { baseUntil: at }).catch((error: unknown) => {
          context.interruption.throwIfAborted();
          if (skipped.includes(name)) return [];
          throw new Error(unusableText(name, error, offersSkip), { cause: error });
        });
        return { ...store, backup: isContinuous ? backups[0] : lastUntil(backups, at) };
      }),
  );
  const isOfStore = (claim: PersistentVolumeClaim): boolean => all.some(({ owns }) => owns(claim));
  const repositories = await repositoriesOf(context);
  const isRemoved = (name: string): boolean =>
    deployedApps?.includes(name) === false && !ownersIn(target).includes(name);
  const facts = { settings, target, loss, stores, isOfStore, repositories, isRemoved };
  const dropped = ownersIn(settings).filter((name) => !ownersIn(target).includes(name));
  const names = new Set([
    ...ownersIn(settings),
    ...inventoryOf(settings).flatMap(({ namespace }) => namespace ?? []),
    ...storage.claims.map(namespaceOf),
    ...repositories.names.filter((name) => name === sharesNamespace),
  ]);
  const kept = [...names].filter((name) => !dropped.includes(name));
  const plans = await planNamespaces(kept, facts, skipped, offersSkip).finally(() => {
    context.interruption.throwIfAborted();
  });
  const unknown = repositories.names
    .map((repository) => repository.replace(/\..*/, ""))
    .filter((name) => isNewCluster && !names.has(name));
  const waiting = plans.flatMap((plan) => plan.waiting ?? []);
  const adopted = storage.claims.filter(
    (claim) => clusterOf(claim) !== "" && isRebound(loss, claim) && !isMoved(loss, claim),
  );
  const atHetzner = volumes
    .filter((volume) => driverOfVolume(volume) === csiDrivers.vps)
    .map(claimOfVolume);
  const rebound = storage.claims.filter(
    (claim) => atHetzner.includes(qualifiedName(claim)) && !dropped.includes(namespaceOf(claim)),
  );
  const used = [...waiting.map(({ name }) => name), ...[...adopted, ...rebound].map(namespaceOf)];
  const ofClaim = (claim: PersistentVolumeClaim): Manifest =>
    manifestOf(claim, "persistentvolumeclaims");
  const recovery: Recovery = {
    id: randomUUID(),
    isNewCluster,
    at,
    volumes,
    objects: storage.backup?.id,
    stores: stores
      .filter(({ name, backup }) => backup !== undefined || !isNewCluster || skipped.includes(name))
      .map(({ name, title, job, backup }) => ({ name, title, job, backup })),
    waiting,
    withSurvivors: kept.filter((_, index) => plans[index]?.hasSurvivors),
    namespaces: storage.namespaces
      .filter((namespace) => used.includes(nameOf(namespace)))
      .map((namespace) => manifestOf(namespace, "namespaces")),
    claims: storage.claims
      .filter((claim) => isLost(loss, claim) || isMoved(loss, claim))
      .map((claim) => ({
        ...ofClaim(claim),
        volume: volumeNameOf(claim),
        node: annotationOf(claim, nodeAnnotation),
        isReplica: isLost(loss, claim) && (isOfStore(claim) || clusterOf(claim) !== ""),
      })),
    databases: storage.databases.flatMap((database) => {
      const claims = claimsOfCluster(loss, namespaceOf(database), nameOf(database));
      const isComposed = labelOf(database, "crossplane.io/composite") !== "";
      // CloudNativePG takes over only the claims that precede its cluster.
      const hasMoved = claims.some((claim) => isMoved(loss, claim));
      if (claims.length === 0 || !(hasMoved || areLost(loss, claims))) return [];
      return {
        ...manifestOf(database, "clusters"),
        isRecreated: !isComposed && (hasMoved || !claims.some(isOfStore)),
      };
    }),
    adopted: adopted.map(ofClaim),
    rebound: rebound.map(ofClaim),
    withoutBackup: [
      ...stores.filter(({ backup }) => backup === undefined).map(({ title }) => title),
      ...plans.flatMap(({ withoutBackup }) => withoutBackup),
      ...(isNewCluster && storage.backup === undefined
        ? [
            "the list of the claims of tenants, Git and Helm: restore them with 'hybrid app restore <namespace>'",
          ]
        : []),
    ],
    leftOut: [
      ...plans.flatMap(({ leftOut }) => leftOut),
      ...dropped.map((name) => `${name}: is not in the new stack file`),
      ...[...new Set(unknown)].map(
        (name) => `${name}: has no known claim. If you create one: hybrid app restore ${name}`,
      ),
    ],
    optedIn: storage.claims
      .filter((claim) => annotationOf(claim, backupMark).toLowerCase() === "true")
      .map((claim) => ofClaim(claim).path),
  };
  return withShares(
    recovery,
    plans.flatMap(({ shared }) => shared),
    loss,
    target,
    deployedLayout(resources, settings),
  );
}
