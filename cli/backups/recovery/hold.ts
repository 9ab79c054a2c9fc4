import { databaseSecretSuffix } from "../../../platform/backups/components/claims/pods";
import { backupLabel } from "../../../platform/backups/components/names";
import { FixableError } from "../../../base/fixableError";
import { recordName } from "../../../config/run/restoreRun";
import type { JsonObject } from "../../../base/json";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import type {
  DaemonSet,
  Job,
  PersistentVolume,
  Pod,
  ReplicaSet,
  StatefulSet,
} from "../../../base/kubernetes/kinds/builtIn";
import type { Log } from "../data/holder";
import { clusterOf, type DataContext } from "../loss/loss";
import { createIfMissing, type Manifest, patch } from "../loss/manifest";
import { type Hold, type Recovery, RestoreRecord, steps, type Waiting } from "../loss/record";
import { Application } from "../../stack/cluster/application";
import {
  attachedVolumeOf,
  attachmentsPath,
  claimNamesOf,
  controllerOf,
  isDeleted,
  nameOf,
  namespaceOf,
  nodeNameOf,
  qualifiedName,
  uidOf,
} from "../../stack/cluster/objects";
import { waitUntil, waitUntilGone } from "../../stack/cluster/waits";
import { endEarlierJobs } from "../../stack/cluster/writingJobs";
import { hasSameDisk } from "../../stack/vendors/diskIdentity";
import { createClaim, createUncoveredNamespaces, makeRoomFor } from "./claims";
import { fitted, offerDisk } from "./offeredDisks";
import { enforce, waitsAsWhole } from "./policy";
import { createInRoom } from "./room";

export async function deletePods(
  context: DataContext,
  namespace: string,
  isChosen: (pod: Pod) => boolean,
  options?: JsonObject,
): Promise<void> {
  const path = `/api/v1/namespaces/${namespace}/pods`;
  for (const pod of (await context.cluster.findAll(path)).filter(isChosen))
    await context.cluster.remove(`${path}/${nameOf(pod)}`, options);
}

/** Deletes the former object, and none that has taken its name. */
async function deleteFormer(
  context: DataContext,
  { path, uid }: Manifest,
  release?: () => Promise<void>,
): Promise<void> {
  const isGone = async (): Promise<boolean> => {
    const found: KubernetesObject = (await context.cluster.find(path)) ?? {};
    if (uidOf(found) !== uid) return true;
    if (!isDeleted(found)) await context.cluster.remove(path);
    await release?.();
    return false;
  };
  await waitUntil(context, isGone, `the deletion of ${path}`, "remove its finalizers");
}

/**
 * Deletes the PersistentVolume of a disk that is gone, and its attachments. No driver would remove their finalizers.
 *
 * The deletion comes first: Kubernetes adds its finalizer again to a volume that is not deleted yet. A driver may so
 * also begin to detach the disk, which `forgetAttachment` prevents for a disk that must stay attached.
 */
async function deleteLostVolume(context: DataContext, name: string): Promise<void> {
  const paths = (await context.cluster.findAll(attachmentsPath))
    .filter((attachment) => attachedVolumeOf(attachment) === name)
    .map((attachment) => `${attachmentsPath}/${nameOf(attachment)}`);
  for (const path of [...paths, `/api/v1/persistentvolumes/${name}`]) {
    await context.cluster.remove(path);
    await patch(context, path, { metadata: { finalizers: null } });
  }
}

/** Gives a claim the disk that the owner has chosen. Its PersistentVolume keeps its name, and cannot change its disk. */
async function replaceVolume(context: DataContext, chosen: PersistentVolume): Promise<void> {
  const path = `/api/v1/persistentvolumes/${nameOf(chosen)}`;
  if (!hasSameDisk((await context.cluster.find(path)) ?? {}, chosen)) {
    await deleteLostVolume(context, nameOf(chosen));
    await waitUntilGone(context, path, "it has finalizers");
  }
  await offerDisk(context, chosen);
}

/** @param isDue of a namespace, a claim or a database, by all the names under which it can be on hold */
async function replaceClaims(
  context: DataContext,
  recovery: Recovery,
  isDue: (...names: readonly string[]) => boolean,
  log: Log,
): Promise<void> {
  const claims = recovery.claims.filter(({ object }) =>
    isDue(namespaceOf(object), qualifiedName(object), clusterOf(object)),
  );
  await makeRoomFor(context, recovery);
  for (const { name } of recovery.waiting.filter(
    (waiting) => waitsAsWhole(waiting) && isDue(waiting.name),
  ))
    await deletePods(
      context,
      name,
      (pod) => controllerOf(pod) !== undefined && clusterOf(pod) === "",
    );
  // The owner can be wrong about a loss, so no driver may delete a disk.
  for (const { volume } of claims)
    await patch(context, `/api/v1/persistentvolumes/${volume}`, {
      spec: { persistentVolumeReclaimPolicy: "Retain" },
    });
  for (const claim of claims) {
    const [namespace, name] = [namespaceOf(claim.object), nameOf(claim.object)];
    log(`replacing the claim ${namespace}/${name} …`);
    await deleteFormer(context, claim, () =>
      deletePods(context, namespace, (pod) => claimNamesOf(pod).includes(name), {
        gracePeriodSeconds: 0,
      }),
    );
    const chosen = recovery.volumes.find((volume) => nameOf(volume) === claim.volume);
    await (chosen ? replaceVolume(context, chosen) : deleteLostVolume(context, claim.volume));
    const parts = recovery.waiting.find((waiting) => waiting.name === namespace)?.parts ?? [];
    // One with a backup of its own returns with that, when its node does.
    if (claim.isReplica || parts.some((part) => part.name === name)) continue;
    // After a new cluster, Flux may not have created its namespace yet.
    if (await context.cluster.find(`/api/v1/namespaces/${namespace}`))
      await createClaim(context, { ...claim, ...fitted(claim, recovery.volumes) }, false);
  }
  // After their claims. Crossplane creates a cluster again at once, and one that meets a former claim never starts.
  for (const database of recovery.databases) {
    const { object } = database;
    if (!isDue(namespaceOf(object), nameOf(object))) continue;
    // The new cluster takes the password that its clients have.
    const secret = `/api/v1/namespaces/${namespaceOf(object)}/secrets/${nameOf(object)}${databaseSecretSuffix}`;
    await patch(context, secret, { metadata: { ownerReferences: null } });
    await deleteFormer(context, database);
    if (database.isRecreated) await createIfMissing(context, database);
  }
}

/** CloudNativePG takes over only the claims that precede its cluster. */
async function offerDisks(
  context: DataContext,
  { volumes, adopted, namespaces }: Recovery,
): Promise<void> {
  for (const volume of volumes) await offerDisk(context, volume);
  const used = adopted.map(({ object }) => namespaceOf(object));
  for (const namespace of namespaces.filter(({ object }) => used.includes(nameOf(object))))
    await createIfMissing(context, namespace);
  for (const claim of adopted) await createInRoom(context, fitted(claim, volumes));
}

/**
 * Keeps the users of lost data from starting, and gives each claim its surviving disk or a new one. It can be repeated.
 * It precedes the new nodes of a cluster that has survived, and the objects of a new one.
 *
 * @param holds replace those of the last run. Their claims and pods stay as they are
 */
export async function holdBack(
  context: DataContext,
  recovery: Recovery,
  log: Log,
  holds: readonly Hold[] = [],
): Promise<void> {
  const found = await RestoreRecord.read(context.cluster);
  if (
    found?.isDataBack === false &&
    ![recovery.id, recovery.continues].includes(found.recovery.id)
  ) {
    throw new FixableError(
      "the cluster has data of an earlier restore that is not back",
      "end that one first with 'hybrid restore'",
    );
  }
  const record =
    found?.recovery.id === recovery.id
      ? await found.withChoices(recovery)
      : await RestoreRecord.create(context.cluster, recovery);
  const held = [...new Set(holds.flatMap(({ names, claims }) => [...names, ...claims]))];
  const released = (found?.held ?? []).filter((name) => !held.includes(name));
  // What is released stays on hold until its claims are replaced.
  if (held.length + released.length > 0) await record.finish(steps.held, [...held, ...released]);
  await enforce(context, record);
  // The policy refuses only new pods. One without a node would start as soon as it gets one.
  for (const name of holds.flatMap(({ names }) => names))
    await deletePods(context, name, (pod) => !nodeNameOf(pod) && controllerOf(pod) !== undefined);
  const isFirst = !record.has(steps.claims);
  const isDue = (...names: readonly string[]): boolean =>
    names.every((name) => !held.includes(name)) &&
    (isFirst || names.some((name) => released.includes(name)));
  if (!recovery.isNewCluster) await replaceClaims(context, recovery, isDue, log);
  if (isFirst) {
    await createUncoveredNamespaces(context, recovery);
    await offerDisks(context, recovery);
    await record.finish(steps.claims);
  }
  if (released.length === 0) return;
  await record.finish(steps.held, held);
  await enforce(context, record);
  for (const namespace of new Set(released.map((name) => name.replace(/\/.*/, ""))))
    await wakeControllers(context, namespace);
}

/** A controller whose pods were refused waits for up to 17 minutes, unless its object changes. */
export async function wakeControllers(context: DataContext, namespace: string): Promise<void> {
  for (const [group, resource] of [
    ["apps", "replicasets"],
    ["apps", "statefulsets"],
    ["apps", "daemonsets"],
    ["batch", "jobs"],
  ] as const) {
    const path = `/apis/${group}/v1/namespaces/${namespace}/${resource}`;
    const controllers: readonly (ReplicaSet | StatefulSet | DaemonSet | Job)[] =
      await context.cluster.findAll(path);
    for (const object of controllers) {
      const isScaledDown = object.spec && "replicas" in object.spec && object.spec.replicas === 0;
      if (isScaledDown) continue;
      for (const value of ["true", null])
        await patch(context, `${path}/${nameOf(object)}`, {
          metadata: { annotations: { [recordName]: value } },
        });
    }
  }
}

/** Ends the Jobs that an earlier run has left, and that this one has not adopted. They would write beside the application. */
export async function endJobs(context: DataContext, namespace: string): Promise<void> {
  const [labelSelector = ""] = Object.keys(backupLabel);
  const path = `/apis/batch/v1/namespaces/${namespace}/jobs`;
  const haveEnded = async (): Promise<boolean> => {
    const jobs = (await context.cluster.list(path, { labelSelector })).filter(
      (job) => controllerOf(job) === undefined,
    );
    for (const job of jobs)
      await context.cluster.remove(`${path}/${nameOf(job)}`, { propagationPolicy: "Foreground" });
    return jobs.length === 0;
  };
  await waitUntil(
    context,
    haveEnded,
    "the end of a Job of an earlier run",
    `kubectl -n ${namespace} get pods`,
  );
}

/** The same for the buckets of a namespace, whose Jobs run beside the server of the buckets. */
export async function endBucketJobs(context: DataContext, { parts, jobs }: Waiting): Promise<void> {
  const buckets = parts
    .filter(({ kind }) => kind === "bucket")
    .map(({ name = "" }) => `bucket/${name}`);
  for (const job of jobs) {
    const app = new Application(context, job.replace(/\/.*/, ""), () => undefined);
    await endEarlierJobs(app, (_, targets) => targets.some((target) => buckets.includes(target)));
  }
}
