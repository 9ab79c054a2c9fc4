import { isDeepStrictEqual } from "node:util";
import type { Backup, Log } from "../../../cli/backups/data/holder";
import { once } from "../../../cli/base/once";
import { namespaceOf } from "../../../cli/stack/cluster/objects";
import { type BucketContext, clusterOf, type DataContext } from "../../../cli/backups/loss/loss";
import { apply, patch } from "../../../cli/backups/loss/manifest";
import type { FeatureLoss, Store } from "../../../cli/backups/loss/store";
import { waitUntilGone } from "../../../cli/stack/cluster/waits";
import { fieldManager } from "../../../base/kubernetes/fieldManager";
import { type JsonObject, mergeJson, objectAt } from "../../../base/json";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import { Archive } from "./archive";
import { archiverOf, folderOf } from "./backups";
import { appOf, type Cluster, clusterObject, clustersOf } from "./clusters";
import { cnpgApi, namespace, sharedCluster } from "./databases";
import {
  archiveNow,
  awaitRecovery,
  RecoveryError,
  recoveryFix,
  releaseDisks,
  requireTarget,
  uploadError,
} from "./recovery";
import type { Postgres } from "./schema";
import { pathOf, Session } from "./session";
import { planTarget } from "./target";

/*
 * A lost cluster recovers from its own archive, and continues it on a new timeline. So it keeps its folder, and every
 * earlier moment can still be restored.
 */

/**
 * The folder of a cluster until it is compared with its plan. Barman rejects it as an unknown option, so PostgreSQL keeps
 * its WAL. Without the plugin, or with `cnpg.io/skipWalArchiving`, it would drop the start of the new timeline.
 */
const noFolder = "--not-compared-yet";

/** The program then takes it as its own. */
const applyCluster = (
  context: DataContext,
  cluster: Cluster,
  own: Postgres,
  more: JsonObject = {},
): Promise<void> =>
  apply(context, {
    path: pathOf(cnpgApi, "clusters", cluster.name),
    manager: fieldManager,
    object: objectAt(mergeJson(clusterObject(cluster, own) as JsonObject, more)),
  });

/** No application has used it. Its volumes are retained. */
async function removeCluster(context: DataContext, { name }: Cluster): Promise<void> {
  const path = pathOf(cnpgApi, "clusters", name);
  await context.cluster.remove(path, { propagationPolicy: "Foreground" });
  await waitUntilGone(context, path, `the empty cluster ${name} is not deleted`);
}

/** The operator applies each generation once, and would not create a user or a database that the archive lacks. */
async function applyAgain(context: DataContext, { databases }: Cluster): Promise<void> {
  const status = { observedGeneration: null, applied: null };
  for (const resource of ["databaseroles", "databases"])
    for (const { app } of databases)
      await patch(context, `${pathOf(cnpgApi, resource, app)}/status`, { status });
}

async function restore(
  context: DataContext,
  cluster: Cluster,
  own: Postgres,
  { target = {} }: Backup,
  log: Log,
): Promise<void> {
  const session = new Session(context, log);
  const { name, parameters } = archiverOf(cluster);
  const found: PostgresCluster | undefined = await context.cluster.find(
    pathOf(cnpgApi, "clusters", cluster.name),
  );
  const begun = found?.spec?.bootstrap?.recovery?.recoveryTarget;
  const applyRecovery = (serverName: string): Promise<void> =>
    applyCluster(context, cluster, own, {
      metadata: { annotations: { "cnpg.io/skipEmptyWalArchiveCheck": "enabled" } },
      spec: {
        plugins: [{ ...archiverOf(cluster), parameters: { ...parameters, serverName } }],
        bootstrap: { recovery: { source: "backup", recoveryTarget: target } },
        externalClusters: [{ name: "backup", plugin: { name, parameters } }],
      },
    });
  const isHeld = found?.spec?.plugins?.[0]?.parameters?.serverName === noFolder;
  // A recovery that has ended has added a timeline to the archive.
  const hasEnded = !isHeld && begun !== undefined && begun.targetTLI !== target["targetTLI"];
  const isNew = !hasEnded && !isDeepStrictEqual(begun, target);
  if (isNew) {
    await removeCluster(context, cluster);
    await applyRecovery(noFolder);
  }
  log("replaying its archive …");
  try {
    await awaitRecovery(session, cluster.name, recoveryFix(folderOf(cluster), target));
    if (isNew || isHeld) {
      await requireTarget(session, cluster.name, target);
      await applyRecovery(parameters.serverName);
    }
  } catch (error) {
    // After Ctrl-C or a broken connection it goes on, and the next run waits for it.
    if (error instanceof RecoveryError) {
      await releaseDisks(session, cluster.name);
      await removeCluster(context, cluster);
    }
    throw error;
  }
  // After the first upload, the plugin no longer requires an empty archive.
  // A later recovery must not end in that segment: if its download fails, PostgreSQL takes the former timeline's.
  for (let segment = 0; segment < 2; segment += 1) {
    // After the failed uploads to `noFolder`, the archiver can pause for a minute.
    if (!(await archiveNow(session, cluster, 300))) throw uploadError(cluster.name);
  }
  await applyCluster(context, cluster, own);
  await applyAgain(context, cluster);
}

function storeOf(cluster: Cluster, own: Postgres): Store {
  const { name, databases } = cluster;
  const users = databases.map(({ app }) => app);
  const isIndependent = appOf(cluster) !== undefined;
  const archiveOf = once(async ({ bucket, archiveKey = "" }: BucketContext) => {
    const options = { isTransfer: true };
    return (
      own.backup &&
      Archive.open(
        bucket.folder(own.backup, options),
        bucket.decrypted(own.backup, () => Promise.resolve(archiveKey), options),
        folderOf(cluster),
      )
    );
  });
  return {
    name,
    title: `PostgreSQL${users.length > 0 ? ` of ${users.join(", ")}` : ""}`,
    users,
    job: `${namespace}/${name}`,
    afterSkip: `${name}: cannot write to its former archive, and WAL fills its disk. Set another hybrid:postgres.backup.prefix, and run 'hybrid up'`,
    isContinuous: true,
    isDedicated: name !== sharedCluster,
    isIndependent,
    owns: (claim) => namespaceOf(claim) === namespace && clusterOf(claim) === name,
    list: async (context, moment = {}) => {
      const archive = await archiveOf(context);
      return [(archive && (await planTarget(archive, moment))) ?? []].flat();
    },
    // If all users of PostgreSQL follow it, it starts empty after a failure, so that only its own users wait.
    defers: (object, hasFailed) =>
      (isIndependent || !hasFailed) &&
      object.kind === "Cluster" &&
      object.namespace === namespace &&
      object.name === name,
    restore: (context, backup, log) => restore(context, cluster, own, backup, log),
    reset: async (context) => {
      await applyCluster(context, cluster, own);
      await applyAgain(context, cluster);
    },
  };
}

const loss: FeatureLoss = {
  stores: (settings) => {
    const own = settings.features?.find(({ key }) => key === "postgres")?.own as Postgres;
    return clustersOf(own, settings).map((cluster) => storeOf(cluster, own));
  },
};

export default loss;
