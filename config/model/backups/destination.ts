import type { BucketSettings } from "../../sections/bucket";
import type { CoreSettings } from "../../sections/settings";
import { type BackupFolder, type BackupSettings, backupSchedules } from "../../sections/backup";

/* `hybrid:backup` fills the settings of each kind of backup that the owner has not written. */

interface WithPrefix {
  readonly backup?: Pick<BackupSettings, "prefix"> | undefined;
  readonly cluster: Pick<CoreSettings["cluster"], "name">;
}

interface WithBackup extends WithPrefix {
  readonly backup?: BackupSettings | undefined;
}

/** The folder of the cluster in the bucket of `hybrid:backup`. */
export const backupPrefix = ({ backup, cluster }: WithPrefix): string =>
  backup?.prefix ?? cluster.name;

/** The prefix that `hybrid:backup` gives to one kind of backup. */
export const filledPrefix = (settings: WithPrefix, folder: string): string =>
  `${backupPrefix(settings)}/${folder}`;

/** Where `hybrid:backup` puts one kind of backup; undefined without that section. */
export function backupFolder(
  settings: WithBackup,
  folder: BackupFolder,
): BucketSettings | undefined {
  if (settings.backup === undefined) return undefined;
  const { bucket, endpoint, region, ca, cron, retentionDays } = settings.backup;
  return {
    bucket,
    endpoint,
    region,
    ...(ca !== undefined && { ca }),
    prefix: filledPrefix(settings, folder),
    cron: (["etcd", "objects"].includes(folder) ? undefined : cron) ?? backupSchedules[folder],
    retentionDays,
    isFilled: true,
  };
}

/** Whether the cluster's own Vault has Raft storage, of which snapshots can be taken. */
export const hasRaftStorage = ({ vault }: Pick<CoreSettings, "vault">): boolean =>
  vault.external === undefined && vault.storage.backend === "raft";

/** The settings with the backups of the core that follow from `hybrid:backup`. A written setting wins. */
export function withBackupSettings<Given extends CoreSettings>(settings: Given): Given {
  const { backup, cluster, vault, dns } = settings;
  if (backup === undefined) return settings;
  const { recipients = [], verifyRuns } = backup;
  const folder = (name: BackupFolder) => backupFolder(settings, name);
  const snapshots = cluster.etcd.snapshots ?? { ...folder("etcd"), recipients };
  return {
    ...settings,
    cluster: { ...cluster, etcd: { ...cluster.etcd, snapshots } },
    ...(hasRaftStorage(settings) && {
      vault: { ...vault, snapshots: vault.snapshots ?? folder("vault") },
    }),
    ...(dns.zones.length > 0 && { dns: { ...dns, backup: dns.backup ?? folder("dns") } }),
    appBackups: settings.appBackups ?? {
      ...folder("volumes"),
      ...(verifyRuns !== undefined && { verifyRuns }),
    },
  };
}
