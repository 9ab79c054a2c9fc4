import { bucketFiles } from "../../../cli/backups/data/bucketFiles";
import type { Backup, BackupContext, Holder, HolderSearch } from "../../../cli/backups/data/holder";
import { nameOf } from "../../../cli/stack/cluster/objects";
import { FixableError } from "../../../base/fixableError";
import type { BucketSettings } from "../../../config/sections/bucket";
import type { ObjectStore } from "../../../base/kubernetes/kinds/cloudNativePg";
import { withoutSuffix } from "./archive";
import { barmanApi, destinationOf, folderOf, storeName } from "./backups";
import { backUp } from "./baseBackup";
import { archiverSize } from "./chart";
import { type Cluster, clustersOf } from "./clusters";
import { cnpgApi, scratchName } from "./databases";
import { compareEnd } from "./liveEnd";
import { archiveNow, removeRecovery, uploadError } from "./recovery";
import { createCopies, dropCopies, rehearse, swapCopies } from "./restore";
import type { Postgres } from "./schema";
import { pathOf, Session } from "./session";
import { openArchive, type PlannedSource, planSource, recordTest } from "./source";

interface Archive {
  readonly context: BackupContext;
  readonly own: Postgres;
  readonly bucket: BucketSettings;
  /** The `ObjectStore` of the cluster. */
  readonly store: ObjectStore;
}

/** Each has a folder, whose `backup.info` is written after its end. */
async function baseBackups(
  { context, bucket }: Archive,
  cluster: Cluster,
): Promise<readonly Backup[]> {
  const stored = await bucketFiles(context, bucket, "/*/*", `${folderOf(cluster)}/base`);
  const files = stored.map((file) => ({ ...file, id: withoutSuffix(file.id) }));
  return files.flatMap(({ id: path, sizeBytes = 0 }) => {
    const [id = "", name] = path.split("/");
    const info = files.find((file) => file.id === `${id}/backup.info`);
    if (name !== "data.tar.gz" || info === undefined) return [];
    // An S3 service may round down to a second.
    return { id, time: new Date(Date.parse(info.time) + 1_000).toISOString(), sizeBytes };
  });
}

/** A scratch instance holds all databases, the copy of one, and WAL. */
const scratchBytes = `SELECT sum(bytes) + max(bytes) + pg_size_bytes(current_setting('max_wal_size'))
  FROM pg_database, pg_database_size(oid) bytes`;

/** @param tested lists the databases of all holders that share their test with this one */
function holderOf(archive: Archive, tested: Cluster, owner: string): Holder {
  const { context, own, bucket, store } = archive;
  const cluster = { ...tested, databases: tested.databases.filter(({ app }) => app === owner) };
  /** @param isBehind the bucket lacks the newest WAL */
  const sourceAt = async ({ time }: Backup, isBehind = false): Promise<PlannedSource> => {
    const source = await planSource(context, cluster, { bucket }, time);
    const isEarly = isBehind && Date.parse(source.time) < Date.parse(time);
    if (source.gap === undefined && !isEarly) return source;
    throw new FixableError(
      `${cluster.name}: can be restored only up to ${source.time}, because ${source.gap ?? "its WAL does not reach the bucket"}`,
      `check the bucket. To accept that time: hybrid app restore ${owner} --only database --at ${source.time}`,
    );
  };
  const neededBytes = async (): Promise<number> =>
    Number(await new Session(context).sql(cluster.name, [scratchBytes]));
  const testNeeds = async () => {
    // That of a killed test would take the room.
    await removeRecovery(new Session(context), scratchName(cluster));
    return {
      memoryMiB: cluster.memoryMiB + archiverSize.requestMiB,
      storageClass: cluster.storage.storageClass,
      sizeBytes: await neededBytes(),
    };
  };
  const flush = async (session: Session): Promise<void> => {
    if (!(await archiveNow(session, cluster))) throw uploadError(cluster.name);
  };
  const window = store.status?.serverRecoveryWindow?.[folderOf(cluster)];
  const hasBaseBackup = Boolean(window?.lastSuccessfulBackupTime);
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
    flush: async (log) => (hasBaseBackup ? flush(new Session(context, log)) : holder.backUp(log)),
    compareEnd: (log) =>
      compareEnd(
        new Session(context, log),
        cluster.name,
        () => openArchive(context, bucket, folderOf(cluster)),
        `find out what deletes files in the bucket, and run: hybrid backup ${owner}`,
      ),
    testNeeds,
    test: async (backup, log, owners) => {
      // The instance can be down.
      const needed = Math.ceil((await neededBytes().catch(() => 0)) / 2 ** 30);
      const storage = { ...tested.storage, sizeGiB: Math.max(needed, tested.storage.sizeGiB) };
      const databases = tested.databases.filter(({ app }) => owners?.includes(app) ?? true);
      const source = await sourceAt(backup);
      await rehearse(new Session(context, log), { ...tested, storage, databases }, own, source);
      await recordTest(context, source);
    },
  };
  if (cluster.databases.length === 0) return holder;
  return {
    ...holder,
    prepareRestore: async ({ backup, log }) => {
      const session = new Session(context, log);
      const source = await sourceAt(backup, !(await archiveNow(session, cluster)));
      await createCopies(session, cluster, own, source);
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
    .flatMap((cluster): readonly (readonly [string, Cluster])[] => {
      if (cluster.databases.length === 0) return [["postgres", cluster]];
      const databases = cluster.databases.filter(({ app }) => app === (owner ?? app));
      return databases.map(({ app }) => [app, { ...cluster, databases }]);
    })
    .filter(([name]) => name === (owner ?? name));
  if (bucket === undefined || wanted.length === 0) return [];
  const store: ObjectStore | undefined = await context.cluster.find(
    pathOf(barmanApi, "objectstores", storeName),
  );
  if (store === undefined) return [];
  const expected = destinationOf(bucket);
  const found = store.spec?.configuration?.destinationPath ?? "";
  if (found !== expected) {
    throw new FixableError(
      `expected a cluster that backs up to ${expected}, got one that uses ${found}`,
      `hybrid up --stack ${stack}`,
    );
  }
  const deployed = (await context.cluster.list(pathOf(cnpgApi, "clusters"))).map(nameOf);
  return wanted
    .filter(([, { name }]) => deployed.includes(name))
    .map(([name, cluster]) => holderOf({ context, own, bucket, store }, cluster, name));
}

const searches: readonly HolderSearch[] = [{ what: "databases", findsDatabases: true, find }];

export default searches;
