import { bucketFiles } from "../../cli/backups/data/bucketFiles";
import type { Backup, BackupContext, Holder, HolderSearch } from "../../cli/backups/data/holder";
import { nameOf } from "../../cli/stack/cluster/objects";
import type { BucketSettings } from "../../config/bucketSchema";
import { type Json, textAt } from "../../config/json";
import { barmanApi, folderOf, inPrimary, storeName, storeSpec } from "./backups";
import { backUp } from "./baseBackup";
import { type Cluster, clustersOf } from "./clusters";
import { cnpgApi } from "./databases";
import { archiveNow, recoveryName, type Source } from "./recovery";
import { createCopies, dropCopies, swapCopies, withRecovery } from "./restore";
import type { Postgres } from "./schema";
import { pathOf, Session } from "./session";

interface Archive {
  readonly context: BackupContext;
  readonly own: Postgres;
  readonly bucket: BucketSettings;
  /** The `ObjectStore` of the cluster. */
  readonly store: Json;
}

/** Each has a folder, whose `backup.info` is written after its end. */
async function baseBackups(
  { context, bucket }: Archive,
  cluster: Cluster,
): Promise<readonly Backup[]> {
  const files = await bucketFiles(context, bucket, "/*/*", `${folderOf(cluster)}/base`);
  return files.flatMap(({ id: path, sizeBytes = 0 }) => {
    const [id = "", name] = path.split("/");
    const info = files.find((file) => file.id === `${id}/backup.info`);
    if (name !== "data.tar.gz" || info === undefined) return [];
    // An S3 service may round down to a second.
    return { id, time: new Date(Date.parse(info.time) + 1_000).toISOString(), sizeBytes };
  });
}

/** @param cluster lists the databases of this holder; none for the cluster itself */
function holderOf(archive: Archive, cluster: Cluster, owner: string): Holder {
  const { context, own, bucket, store } = archive;
  const sourceAt = ({ time }: Backup): Source => ({
    bucket,
    time: new Date(time),
    image: undefined,
  });
  const flush = async (session: Session): Promise<void> => {
    if (await archiveNow(session, cluster)) return;
    throw new Error(
      `${cluster.name}: its WAL does not reach the bucket. Fix: hybrid doctor --only postgres`,
    );
  };
  const window = ["status", "serverRecoveryWindow", folderOf(cluster), "lastSuccessfulBackupTime"];
  const holder: Holder = {
    owner,
    kind: "database",
    sharedAs: `PostgreSQL ${cluster.name}`,
    isContinuous: true,
    list: () => baseBackups(archive, cluster),
    backUp: async (log) => {
      const session = new Session(context, log);
      await backUp(session, cluster);
      await flush(session);
    },
    flush: async (log) =>
      textAt(store, ...window) === "" ? holder.backUp(log) : flush(new Session(context, log)),
    test: async (backup, log) => {
      const session = new Session(context, log);
      await archiveNow(session, cluster);
      await withRecovery(session, cluster, own, sourceAt(backup), async () => {
        log("reading every table …");
        await session.kubectl(
          inPrimary(recoveryName(cluster), "sh", "-c", "pg_dumpall >/dev/null"),
        );
      });
    },
  };
  if (cluster.databases.length === 0) return holder;
  return {
    ...holder,
    prepareRestore: async ({ backup, log }) => {
      const session = new Session(context, log);
      await archiveNow(session, cluster);
      await createCopies(session, cluster, own, sourceAt(backup));
      return {
        // The archive has the present moment.
        save: () => session.now(cluster.name),
        write: () => swapCopies(session, cluster),
        cleanUp: () => dropCopies(session, cluster),
      };
    },
  };
}

/** Each database of the stack file. A cluster without one has the name of the feature. */
async function find(context: BackupContext, owner?: string): Promise<readonly Holder[]> {
  const { settings, stack } = context;
  const own = settings.features?.find(({ key }) => key === "postgres")?.own as Postgres;
  const { backup: bucket } = own;
  const wanted = clustersOf(own, settings)
    .flatMap((cluster): readonly (readonly [string, Cluster])[] =>
      cluster.databases.length === 0
        ? [["postgres", cluster]]
        : cluster.databases.map((database) => [
            database.app,
            { ...cluster, databases: [database] },
          ]),
    )
    .filter(([name]) => name === (owner ?? name));
  if (bucket === undefined || wanted.length === 0) return [];
  const store = await context.cluster.find(pathOf(barmanApi, "objectstores", storeName));
  if (store === undefined) return [];
  const expected = storeSpec(bucket).configuration.destinationPath;
  const found = textAt(store, "spec", "configuration", "destinationPath");
  if (found !== expected) {
    throw new Error(
      `expected a cluster that backs up to ${expected}, got one that uses ${found}. Fix: hybrid up --stack ${stack}`,
    );
  }
  const deployed = (await context.cluster.list(pathOf(cnpgApi, "clusters"))).map(nameOf);
  return wanted
    .filter(([, { name }]) => deployed.includes(name))
    .map(([name, cluster]) => holderOf({ context, own, bucket, store }, cluster, name));
}

const searches: readonly HolderSearch[] = [{ what: "databases", find }];

export default searches;
