import { mayPass } from "../../../cli/base/wait";
import { FixableError } from "../../../base/fixableError";
import type { BucketSettings } from "../../../config/sections/bucket";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { type JsonObject, mergeJson, objectAt, textAt } from "../../../base/json";
import type { PersistentVolumeClaim, Pod } from "../../../base/kubernetes/kinds/builtIn";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import { barmanApi, closeSegment, destinationOf, folderOf, pluginName, storeName } from "./backups";
import { type Cluster, clusterObject, networkPolicy } from "./clusters";
import { cnpgApi, namespace } from "./databases";
import { differenceFrom } from "./reached";
import type { Postgres } from "./schema";
import { pathOf, type Session } from "./session";
import {
  annotationOf,
  hasCondition,
  nameOf,
  phaseOf,
  volumeNameOf,
} from "../../../cli/stack/cluster/objects";

/* A temporary cluster with the data of an earlier moment. It only reads the bucket. */

export interface Source {
  readonly bucket: BucketSettings;
  /** The result of `planTarget`. */
  readonly target: JsonObject;
  /** That of the cluster at that moment, if it had another major version. */
  readonly image?: string | undefined;
}

/** @param store the deployed `ObjectStore`, whose way to the bucket exists */
function recoveryObjects(
  name: string,
  cluster: Cluster,
  own: Postgres,
  source: Source,
  store: JsonObject,
): readonly PlannedObject[] {
  const configuration = { destinationPath: destinationOf(source.bucket) };
  const storeSpec = mergeJson(objectAt(store, "spec"), { configuration });
  const metadata = { name, namespace };
  const { image = cluster.image } = source;
  const single = { ...cluster, name, image, instances: 1, databases: [] };
  const object = clusterObject(single, { ...own, backup: undefined });
  const parameters = { barmanObjectName: name, serverName: folderOf({ ...cluster, image }) };
  const { spec }: PostgresCluster = object as JsonObject;
  return [
    { ...networkPolicy(single, cluster.name), metadata },
    { apiVersion: barmanApi, kind: "ObjectStore", metadata, spec: storeSpec },
    {
      ...object,
      metadata,
      spec: {
        ...spec,
        enableSuperuserAccess: true,
        postgresql: {
          ...spec?.postgresql,
          // `requireTarget` reads the first segment after the recovery.
          parameters: { ...spec?.postgresql?.parameters, wal_keep_size: "512MB" },
          pg_hba: [],
        },
        bootstrap: { recovery: { source: "backup", recoveryTarget: source.target } },
        externalClusters: [{ name: "backup", plugin: { name: pluginName, parameters } }],
      },
    },
  ];
}

/** PostgreSQL reaches a moment only if the archive has a later commit. @returns whether it has one now */
export async function archiveNow(
  session: Session,
  { name }: Pick<Cluster, "name">,
  seconds = 120,
): Promise<boolean> {
  const segment = (await session.sql(name, closeSegment)).at(-1) ?? "";
  const query = `SELECT count(*) FROM pg_ls_archive_statusdir() WHERE name = '${segment}.ready'`;
  const isArchived = async () => (await session.sql(name, [query])).join() === "0";
  const options = { seconds, tolerates: mayPass };
  if (await session.waitFor("the upload of the newest WAL", isArchived, options)) return true;
  session.log(`  warning: the bucket lacks the newest WAL of ${name}; see 'hybrid doctor'`);
  return false;
}

export const uploadError = (name: string): Error =>
  new FixableError(`${name}: its WAL does not reach the bucket`, "hybrid doctor --only postgres");

/** The errors in the JSON logs of a pod. */
async function errorsOf(session: Session, pod: string): Promise<string> {
  const log = await session.kubectl(["logs", pod, "--all-containers", "--tail=200"]);
  const errors = log.match(
    /(?<="error":"|"error_severity":"FATAL".*"message":"|ERROR: Barman cloud [\w ]+ exception: )(\\.|[^"])+/g,
  );
  return [...new Set(errors ?? [log])].join("; ");
}

/** Why the scheduler finds no node. */
const obstacleOf = (pod: Pod): string =>
  pod.status?.conditions?.find(({ reason }) => reason === "Unschedulable")?.message ?? "";

const startMinutes = 15;

/** The recovery has ended without its data. */
export class RecoveryError extends FixableError {}

export const recoveryFix = (folder: string, target: JsonObject): string =>
  `check the bucket with 'hybrid doctor --only copies', and repeat the command. If the base backup ${folder}/base/${textAt(target, "backupID")} or a WAL file is damaged, move it out of ${folder} first`;

/**
 * @param source the cluster whose archive it replays
 * @throws RecoveryError with the reason for which the recovery has failed
 */
export async function awaitRecovery(
  session: Session,
  name: string,
  fix: string,
  source = name,
): Promise<void> {
  const { cluster, wait } = session.context;
  let activeAt = wait.clock.milliseconds();
  const reported = new Set([""]);
  await session.waitFor(`the pods of ${name} in the namespace ${namespace}`, async () => {
    const pods: readonly Pod[] = await session.list("pods", name);
    // Such as a lack of memory, which no wait mends.
    for (const obstacle of pods.map(obstacleOf).filter((text) => !reported.has(text))) {
      reported.add(obstacle);
      session.log(`  ${obstacle}`);
    }
    const isRunning = (pod: Pod): boolean => phaseOf(pod) === "Running";
    if (pods.some(isRunning) && !pods.some(obstacleOf)) activeAt = wait.clock.milliseconds();
    if (wait.clock.milliseconds() - activeAt > startMinutes * 60_000) {
      throw new RecoveryError(
        `${name}: a pod has not started in ${startMinutes} minutes`,
        `kubectl -n ${namespace} get events`,
      );
    }
    const failed = pods.find((pod) => phaseOf(pod) === "Failed");
    if (failed !== undefined) {
      const reason = await errorsOf(session, nameOf(failed));
      throw new RecoveryError(`${source}: the recovery failed: ${reason}`, fix);
    }
    const path = pathOf(cnpgApi, "clusters", name);
    const recovered: PostgresCluster = objectAt(await cluster.ask({ method: "GET", path }));
    return hasCondition(recovered, "Ready");
  });
}

/** @throws RecoveryError unless a recovered cluster has the timeline and the end of its plan */
export async function requireTarget(
  session: Session,
  name: string,
  target: JsonObject,
  source = name,
): Promise<void> {
  const difference = await differenceFrom(session, name, target);
  if (difference === undefined) return;
  throw new RecoveryError(
    `${source}: the recovery differs from its plan: ${difference}. Its archive is unchanged`,
    "check that the bucket serves each WAL file, and repeat the command",
  );
}

/** Lets the disks of a cluster be deleted with their claims. The storage class would retain them. */
export async function releaseDisks(session: Session, name: string): Promise<void> {
  const { context } = session;
  let claims: readonly PersistentVolumeClaim[] = [];
  // A disk that is created after the deletion of its claim would stay.
  const isCreating = (claim: PersistentVolumeClaim): boolean =>
    annotationOf(claim, "volume.kubernetes.io/selected-node") !== "" && volumeNameOf(claim) === "";
  const haveDisks = async (): Promise<boolean> => {
    claims = await session.list("persistentvolumeclaims", name);
    return !claims.some(isCreating);
  };
  await session.waitFor(`the disk of ${name}`, haveDisks, { seconds: 120 });
  for (const claim of claims) {
    const volume = volumeNameOf(claim);
    if (volume === "") continue;
    await context.cluster.patch(`/api/v1/persistentvolumes/${volume}`, {
      spec: { persistentVolumeReclaimPolicy: "Delete" },
    });
  }
}

/** Deletes a temporary cluster with its volume. */
export async function removeRecovery(session: Session, name: string): Promise<void> {
  const { context } = session;
  await releaseDisks(session, name);
  for (const path of [
    pathOf(cnpgApi, "clusters", name),
    pathOf(barmanApi, "objectstores", name),
    pathOf("networking.k8s.io/v1", "networkpolicies", name),
  ]) {
    await context.cluster.remove(path, { propagationPolicy: "Foreground" });
    await session.waitFor(
      `the deletion of ${name}`,
      async () => !(await context.cluster.find(path)),
    );
  }
}

/** Runs `work` while a temporary cluster of this name exists. */
export async function withRecovery(
  session: Session,
  {
    name,
    cluster,
    own,
  }: { readonly name: string; readonly cluster: Cluster; readonly own: Postgres },
  source: Source,
  work: () => Promise<void>,
): Promise<void> {
  // A killed run leaves it.
  await removeRecovery(session.uninterrupted, name);
  try {
    session.log(`recovering ${cluster.name} in the temporary cluster ${name} …`);
    const path = pathOf(barmanApi, "objectstores", storeName);
    const store = objectAt(await session.context.cluster.ask({ method: "GET", path }));
    await session.create(...recoveryObjects(name, cluster, own, source, store));
    const folder = folderOf({ ...cluster, image: source.image ?? cluster.image });
    await awaitRecovery(session, name, recoveryFix(folder, source.target), cluster.name);
    await requireTarget(session, name, source.target, cluster.name);
    await work();
  } finally {
    session.log(`deleting ${name} …`);
    await removeRecovery(session.uninterrupted, name);
  }
}
