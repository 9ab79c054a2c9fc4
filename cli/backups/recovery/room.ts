import { ApiError, ignoreNotFound } from "../../../components/shared/kubernetes/connection";
import { mergeJson, objectAt } from "../../../base/json";
import type { PersistentVolumeClaim, ResourceQuota } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { tenantLabel } from "../../../config/names/tenantLabel";
import { parseQuantity } from "../../../base/quantity";
import { sum } from "../../../base/sum";
import { valueAt } from "../../../base/values";
import { hasVendor } from "../../../config/model/nodes/topology";
import {
  allowanceLabel,
  allowanceManager,
  allowanceQuota,
  allowanceQuotaName,
  allowancesIn,
  classLimits,
  quotaKeys,
  restoreSwitchNamespace,
} from "../../../config/model/storage/allowanceQuota";
import type { NamespaceRoom } from "../../../config/model/storage/allowances";
import { largestAllowance } from "../../../config/sections/hetznerVolumes";
import { NotYet } from "../../base/wait";
import type { Cluster } from "../../stack/cluster/cluster";
import {
  allowanceQuotas,
  hetznerClasses,
  isAllowanceRefusal,
  roomOfClaim,
} from "../../stack/cluster/hetznerClaims";
import {
  findNamed,
  isDeleted,
  labelOf,
  nameOf,
  namespaceOf,
  qualifiedName,
  uidOf,
} from "../../stack/cluster/objects";
import type { StackContext } from "../../stack/context";
import { apply, createIfMissing, type Manifest, manifestOf } from "../loss/manifest";

/*
 * No allowance stops a restore. While it runs, a quota has room for the claims that the cluster had, whoever creates
 * them again. The quota keeps the annotation with the program's allowances, so that any later run can put them back.
 */

type Context = Pick<StackContext, "cluster" | "settings" | "wait">;

/** By the keys of a quota. */
type Limits = Readonly<Record<string, string>>;

const quotaPath = (namespace: string): string =>
  `/api/v1/namespaces/${namespace}/resourcequotas/${allowanceQuotaName}`;

const haveSameLimits = (first: Limits = {}, second: Limits = {}): boolean =>
  Object.keys({ ...first, ...second }).every(
    (key) => parseQuantity(first[key]) === parseQuantity(second[key]),
  );

/** With the program's field manager, whose next change would otherwise be a conflict. */
async function setLimits(cluster: Cluster, quota: ResourceQuota, hard: Limits): Promise<void> {
  const { metadata = {} } = quota;
  const object = { apiVersion: "v1", kind: "ResourceQuota", metadata, spec: { hard } };
  await apply({ cluster }, { ...manifestOf(object, "resourcequotas"), manager: allowanceManager });
}

/** The label lets a namespace pass the admission policies that ask for its allowance. The quota still limits it. */
async function setLabel(cluster: Cluster, namespace: string, value: "true" | null): Promise<void> {
  const body = { metadata: { labels: { [allowanceLabel]: value } } };
  await cluster
    .patch(`/api/v1/namespaces/${namespace}`, body, { fieldManager: allowanceManager })
    .catch(ignoreNotFound);
}

/** Until `releaseRoom`, the cluster accepts the classes of Hetzner and the quotas that the former one may have had. */
export async function acceptOtherClasses({ cluster, settings }: Context): Promise<void> {
  if (hasVendor(settings, "hetzner")) await setLabel(cluster, restoreSwitchNamespace, "true");
}

/** What claims of one class take of a quota. */
function usageOf(storageClass: string, rooms: readonly NamespaceRoom[]): Record<string, number> {
  const own = rooms.filter((room) => room.storageClass === storageClass);
  const { count, storage } = quotaKeys(storageClass);
  return { [count]: own.length, [storage]: sum(own.map(({ totalGiB }) => totalGiB * 2 ** 30)) };
}

/**
 * The limits that are too low for some further claims, with their new values.
 *
 * @param replaced the claims of `existing` that are deleted first
 */
function raisedLimits(
  quota: ResourceQuota,
  existing: readonly NamespaceRoom[],
  replaced: readonly NamespaceRoom[],
  wanted: readonly NamespaceRoom[],
): Limits {
  const classes = [...new Set(wanted.map(({ storageClass }) => storageClass))];
  const entries = classes.flatMap((storageClass) =>
    Object.entries(usageOf(storageClass, wanted)).flatMap(([key, more]) => {
      const usedBy = (rooms: readonly NamespaceRoom[]): number =>
        usageOf(storageClass, rooms)[key] ?? 0;
      // A failed request keeps its share for minutes, and a new quota has no status yet.
      const used = Math.max(usedBy(existing), parseQuantity(quota.status?.used?.[key]) ?? 0);
      const needed = Math.ceil(used - usedBy(replaced) + more);
      const limit = parseQuantity(quota.spec?.hard?.[key]) ?? 0;
      return needed > limit ? [[key, String(needed)] as const] : [];
    }),
  );
  return Object.fromEntries(entries);
}

const newQuota = (namespace: string): ResourceQuota => ({
  metadata: { namespace, name: allowanceQuotaName },
});

/** @returns whether the namespace lacked the room */
async function raise(
  cluster: Cluster,
  namespace: KubernetesObject,
  quota: ResourceQuota,
  raised: Limits,
): Promise<boolean> {
  const isTooSmall = Object.keys(raised).length > 0;
  if (isTooSmall) await setLimits(cluster, quota, { ...quota.spec?.hard, ...raised });
  // A killed run can have raised the quota without setting the label.
  const lacksLabel = (isTooSmall || isRaised(quota)) && labelOf(namespace, allowanceLabel) === "";
  if (lacksLabel) await setLabel(cluster, nameOf(namespace), "true");
  return isTooSmall || lacksLabel;
}

/** Admission reads the limits from the status. */
async function awaitLimits(context: Context, namespaces: readonly string[]): Promise<void> {
  const look = async (): Promise<true | NotYet> => {
    const pending = (await allowanceQuotas(context.cluster))
      .filter(({ spec, status }) => !haveSameLimits(spec?.hard, status?.hard))
      .map(namespaceOf)
      .find((namespace) => namespaces.includes(namespace));
    return pending === undefined || new NotYet(`that of ${pending} is not in force`);
  };
  if (namespaces.length > 0)
    await context.wait.until(look, { what: "the quotas", fix: "hybrid status", seconds: 300 });
}

/** @returns whether the namespace lacked the room */
async function makeRoomIn(
  cluster: Cluster,
  namespace: string,
  claims: readonly Manifest[],
): Promise<boolean> {
  const path = `/api/v1/namespaces/${namespace}`;
  const found = await cluster.find(path);
  if (found === undefined) return false;
  const existing: readonly PersistentVolumeClaim[] = await cluster.list(
    `${path}/persistentvolumeclaims`,
  );
  const replaced = existing.filter((claim) => claims.some(({ uid }) => uid === uidOf(claim)));
  const kept = existing.filter((claim) => !replaced.includes(claim));
  const wanted = claims
    .filter(({ object }) => findNamed(kept, nameOf(object)) === undefined)
    .map(({ object }) => roomOfClaim(object));
  if (wanted.length === 0) return false;
  const quota: ResourceQuota = (await cluster.find(quotaPath(namespace))) ?? newQuota(namespace);
  const raised = raisedLimits(quota, existing.map(roomOfClaim), replaced.map(roomOfClaim), wanted);
  return raise(cluster, found, quota, raised);
}

/** Undefined for a quota that a restore has created. */
function statedLimits(quota: ResourceQuota): Limits | undefined {
  const allowances = allowancesIn(quota);
  if (allowances.length === 0) return undefined;
  return valueAt(allowanceQuota(namespaceOf(quota), allowances), "spec", "hard") as Limits;
}

const isRaised = (quota: ResourceQuota): boolean =>
  !haveSameLimits(quota.spec?.hard, statedLimits(quota));

/**
 * Raises or creates the quota of each namespace that has no room for its claims at Hetzner. It can be repeated. A
 * namespace that does not exist yet gets no room.
 *
 * @param claims those that are to exist. A claim of the cluster with the same `uid` is the former one, and is deleted first
 * @param formerClasses of Hetzner's driver, which the cluster may still lack
 * @returns whether a namespace lacked the room
 */
export async function makeRoom(
  context: Context,
  claims: readonly Manifest[],
  formerClasses: readonly string[] = [],
): Promise<boolean> {
  if (claims.length === 0 || !hasVendor(context.settings, "hetzner")) return false;
  const classes = [...(await hetznerClasses(context)), ...formerClasses];
  const atHetzner = claims.filter(({ object }) =>
    classes.includes(roomOfClaim(object).storageClass),
  );
  const results: boolean[] = [];
  const byNamespace = Map.groupBy(atHetzner, ({ object }) => namespaceOf(object));
  for (const [namespace, own] of byNamespace)
    results.push(await makeRoomIn(context.cluster, namespace, own));
  await awaitLimits(context, [...byNamespace.keys()]);
  return results.includes(true);
}

/**
 * Lifts the limits of all namespaces, for claims that nothing lists. A tenant keeps its allowance: its users can create claims.
 *
 * @param created namespaces that are created if they are missing
 * @returns whether a namespace lacked the room
 */
export async function liftLimits(context: Context, created: readonly string[]): Promise<boolean> {
  if (!hasVendor(context.settings, "hetzner")) return false;
  const { cluster } = context;
  for (const name of created) {
    // It owns no field, so the program or a chart can still own the namespace.
    const object = { apiVersion: "v1", kind: "Namespace", metadata: { name } };
    const manifest = { ...manifestOf(object, "namespaces"), manager: allowanceManager, object };
    await createIfMissing(context, manifest);
  }
  const lifted = (await hetznerClasses(context)).flatMap((storageClass) =>
    Object.entries(classLimits(storageClass, largestAllowance.count, largestAllowance.totalGiB)),
  );
  const namespaces = (await cluster.list("/api/v1/namespaces")).filter(
    (namespace) => !isDeleted(namespace) && labelOf(namespace, tenantLabel) === "",
  );
  const quotas = await allowanceQuotas(cluster);
  const results: boolean[] = [];
  for (const namespace of namespaces) {
    const name = nameOf(namespace);
    const quota = quotas.find((found) => namespaceOf(found) === name) ?? newQuota(name);
    const raised = lifted.filter(
      ([key, limit]) => (parseQuantity(quota.spec?.hard?.[key]) ?? 0) < (parseQuantity(limit) ?? 0),
    );
    try {
      results.push(await raise(cluster, namespace, quota, Object.fromEntries(raised)));
    } catch (error) {
      // A namespace that has been deleted since the listing takes no quota.
      const current = await cluster.find(`/api/v1/namespaces/${name}`);
      if (current !== undefined && !isDeleted(current)) throw error;
    }
  }
  await awaitLimits(context, namespaces.map(nameOf));
  return results.includes(true);
}

/** Whether a namespace has needed more room than the program states. */
export async function hasRaisedQuota(cluster: Cluster, namespace: string): Promise<boolean> {
  const quota: ResourceQuota | undefined = await cluster.find(quotaPath(namespace));
  return quota !== undefined && isRaised(quota);
}

const labelledNamespaces = (cluster: Cluster): Promise<readonly KubernetesObject[]> =>
  cluster.list("/api/v1/namespaces", { labelSelector: allowanceLabel });

/** Whether `releaseRoom` has anything to do. */
export const hasMadeRoom = async (cluster: Cluster): Promise<boolean> =>
  (await labelledNamespaces(cluster)).length > 0 || (await allowanceQuotas(cluster)).some(isRaised);

/** Leaves each allowance as the program states it, also those that a killed run has raised. The claims stay usable. */
export async function releaseRoom({
  cluster,
  settings,
}: Pick<Context, "cluster" | "settings">): Promise<void> {
  if (!hasVendor(settings, "hetzner")) return;
  for (const labelled of await labelledNamespaces(cluster))
    await setLabel(cluster, nameOf(labelled), null);
  for (const quota of (await allowanceQuotas(cluster)).filter(isRaised)) {
    const hard = statedLimits(quota);
    await (hard ? setLimits(cluster, quota, hard) : cluster.remove(quotaPath(namespaceOf(quota))));
  }
}

/** The API server can give a claim another class: its default, or that of a tenant. */
async function inEachPossibleClass(
  context: Context,
  claim: Manifest,
): Promise<readonly Manifest[]> {
  const classes = await hetznerClasses(context);
  if (classes.includes(roomOfClaim(claim.object).storageClass)) return [claim];
  return classes.map((storageClassName) => ({
    ...claim,
    object: objectAt(mergeJson(claim.object, { spec: { storageClassName } })),
  }));
}

/** Creates a claim, unless it exists. A quota also refuses for a moment after a deletion or a raise. */
export async function createInRoom(context: Context, claim: Manifest): Promise<void> {
  const attempt = async (): Promise<true | NotYet> => {
    try {
      await createIfMissing(context, claim);
      return true;
    } catch (error) {
      if (!(error instanceof ApiError) || !isAllowanceRefusal(error.message)) throw error;
      await makeRoom(context, await inEachPossibleClass(context, claim));
      return new NotYet(error.message);
    }
  };
  await context.wait.until(attempt, {
    what: `room for the claim ${qualifiedName(claim.object)}`,
    fix: "hybrid status",
    seconds: 300,
  });
}
