import { bucketFiles } from "../../cli/backups/data/bucketFiles";
import type { Backup, Log } from "../../cli/backups/data/holder";
import { namespaceOf } from "../../cli/stack/cluster/objects";
import { type BucketContext, clusterOf, type DataContext } from "../../cli/backups/loss/loss";
import { apply, patch } from "../../cli/backups/loss/manifest";
import type { FeatureLoss, Store } from "../../cli/backups/loss/store";
import { waitUntilGone } from "../../cli/stack/cluster/waits";
import { fieldManager } from "../../config/fieldManager";
import { type JsonObject, mergeJson, objectAt, valueAt } from "../../config/json";
import { archiverOf, folderOf } from "./backups";
import { type Cluster, clusterObject, clustersOf } from "./clusters";
import { cnpgApi, namespace } from "./databases";
import { archiveNow, awaitRecovery } from "./recovery";
import type { Postgres } from "./schema";
import { pathOf, Session } from "./session";

/*
 * A lost cluster recovers from its own archive, and continues it on a new timeline. So it keeps its folder, and every
 * earlier moment can still be restored.
 */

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
  log: Log,
): Promise<void> {
  const session = new Session(context, log);
  const { name, parameters } = archiverOf(cluster);
  const found = await context.cluster.find(pathOf(cnpgApi, "clusters", cluster.name));
  if (valueAt(found, "spec", "bootstrap", "recovery") === undefined) {
    await removeCluster(context, cluster);
    await applyCluster(context, cluster, own, {
      metadata: { annotations: { "cnpg.io/skipEmptyWalArchiveCheck": "enabled" } },
      spec: {
        bootstrap: { recovery: { source: "backup" } },
        externalClusters: [{ name: "backup", plugin: { name, parameters } }],
      },
    });
  }
  log("replaying its archive …");
  await awaitRecovery(
    session,
    cluster.name,
    "check the bucket with 'hybrid doctor --only copies'",
  ).catch(async (error: unknown) => {
    // After Ctrl-C it goes on, and the next run waits for it.
    if (!context.interruption.aborted) await removeCluster(context, cluster);
    throw error;
  });
  // After the first upload, the plugin no longer requires an empty archive.
  if (!(await archiveNow(session, cluster))) {
    throw new Error(
      `${cluster.name}: its WAL does not reach the bucket. Fix: hybrid doctor --only postgres`,
    );
  }
  await applyCluster(context, cluster, own);
  await applyAgain(context, cluster);
}

/** The last upload. WAL without a base backup restores nothing. */
async function archiveEnd(
  context: BucketContext,
  cluster: Cluster,
  { backup }: Postgres,
): Promise<readonly Backup[]> {
  const files = backup ? await bucketFiles(context, backup, "/*/*/*", folderOf(cluster)) : [];
  return files.some(({ id }) => /^base\/.*\/data\.tar/.test(id)) ? files.slice(-1) : [];
}

function storeOf(cluster: Cluster, own: Postgres): Store {
  const { name, databases } = cluster;
  const users = databases.map(({ app }) => app);
  return {
    name,
    title: `PostgreSQL${users.length > 0 ? ` of ${users.join(", ")}` : ""}`,
    users,
    job: `${namespace}/${name}`,
    afterSkip: `${name}: cannot write to its former archive, and WAL fills its disk. Set another hybrid:postgres.backup.prefix, and run 'hybrid up'`,
    isContinuous: true,
    owns: (claim) => namespaceOf(claim) === namespace && clusterOf(claim) === name,
    list: (context) => archiveEnd(context, cluster, own),
    // All users of PostgreSQL follow it. So after a failure it starts empty, and only its own users wait.
    defers: (object, hasFailed) =>
      !hasFailed &&
      object.kind === "Cluster" &&
      object.namespace === namespace &&
      object.name === name,
    restore: (context, _backup, log) => restore(context, cluster, own, log),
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
