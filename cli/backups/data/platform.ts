import { dnsBackupJob, dnsBackupPattern, dnsNamespace } from "../../../components/dns/names";
import { etcdBackupNamespace, snapshotPattern } from "../../../components/etcd/names";
import { backupFolder } from "../../../config/backups/destination";
import { objectsJob, objectsSuffix } from "../../../config/backups/objects";
import { backupNamespace } from "../../../config/backups/server";
import type { BucketSettings } from "../../../config/bucketSchema";
import type { Json } from "../../../config/json";
import type { Settings } from "../../../config/schema";
import { Application } from "../../stack/cluster/application";
import { runStep } from "../../stack/cluster/job";
import { namespaceOf } from "../../stack/cluster/objects";
import { bucketFiles } from "./bucketFiles";
import type { BackupContext, Holder, HolderSearch, Log } from "./holder";

/* etcd, the objects, Vault and the DNS database. Each backup is one file. */

interface Part {
  readonly owner: string;
  readonly bucketOf: (settings: Settings) => BucketSettings | undefined;
  readonly pattern: string;
  /** The API path of its CronJob. */
  readonly path: string;
}

const fix = "'hybrid doctor --only copies' checks the bucket";

async function runJob(context: BackupContext, template: Json, log: Log): Promise<void> {
  const namespace = new Application(context, namespaceOf(template), log);
  await runStep(namespace, { title: "taking a snapshot", template, fix, givesUp: true });
}

const cronJob = (namespace: string, name: string): string =>
  `/apis/batch/v1/namespaces/${namespace}/cronjobs/${name}`;

const parts: readonly Part[] = [
  {
    owner: "etcd",
    bucketOf: ({ cluster }) => cluster.etcd.snapshots,
    pattern: snapshotPattern,
    path: cronJob(etcdBackupNamespace, "etcd-snapshot"),
  },
  {
    owner: "objects",
    bucketOf: (settings) => backupFolder(settings, "objects"),
    pattern: `*${objectsSuffix}`,
    path: cronJob(backupNamespace, objectsJob),
  },
  {
    owner: "vault",
    bucketOf: ({ vault }) => vault.snapshots,
    pattern: "*.snap",
    path: cronJob("vault", "vault-snapshot"),
  },
  {
    owner: "dns",
    bucketOf: ({ dns }) => dns.backup,
    pattern: dnsBackupPattern,
    path: cronJob(dnsNamespace, dnsBackupJob),
  },
];

async function holderOf(context: BackupContext, part: Part): Promise<readonly Holder[]> {
  const bucket = part.bucketOf(context.settings);
  const schedule = bucket && (await context.cluster.find(part.path));
  if (!bucket || !schedule) return [];
  return [
    {
      owner: part.owner,
      kind: "snapshot",
      list: () => bucketFiles(context, bucket, part.pattern),
      backUp: (log) => runJob(context, schedule, log),
    },
  ];
}

export const platform: HolderSearch = {
  what: "etcd, Vault and DNS",
  find: async (context, owner) => {
    const wanted = parts.filter((part) => part.owner === (owner ?? part.owner));
    return (await Promise.all(wanted.map((part) => holderOf(context, part)))).flat();
  },
};
