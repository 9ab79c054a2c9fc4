import { setTimeout as sleep } from "node:timers/promises";
import { dnsNamespace, galeraName } from "../../components/dns/names";
import { etcdBackupNamespace, snapshotPattern } from "../../components/etcd/names";
import type { BucketSettings } from "../../config/bucketSchema";
import { type Json, objectAt, textAt } from "../../config/json";
import type { Settings } from "../../config/schema";
import { readObject } from "../app/deployedApp";
import { Application } from "../appBackups/application";
import { runStep } from "../appBackups/job";
import { namespaceOf } from "../maintenance/objects";
import { conditionOf } from "../status/context";
import { bucketFiles } from "./bucketFiles";
import type { BackupContext, Holder, HolderSearch, Log } from "./holder";

/* etcd, Vault and the DNS database. Each backup is one file, and a runbook restores it. */

interface Part {
  readonly owner: string;
  readonly bucketOf: (settings: Settings) => BucketSettings | undefined;
  readonly pattern: string;
  /** Of the object that schedules its backups. */
  readonly path: string;
  readonly start: (context: BackupContext, schedule: Json, log: Log) => Promise<void>;
}

const fix = "'hybrid doctor --only copies' checks the bucket";

async function runJob(
  { cluster, interruption }: BackupContext,
  template: Json,
  log: Log,
): Promise<void> {
  const namespace = new Application(namespaceOf(template), cluster, interruption, log);
  await runStep(namespace, { title: "taking a snapshot", template, fix, givesUp: true });
}

const physicalBackups = `/apis/k8s.mariadb.com/v1alpha1/namespaces/${dnsNamespace}/physicalbackups`;

/** Without a schedule, the operator takes one backup, and ends it after the `timeout` of the object. */
async function runPhysicalBackup(
  { cluster, interruption }: BackupContext,
  scheduled: Json,
): Promise<void> {
  const { schedule: _, ...spec } = objectAt(scheduled, "spec");
  const metadata = { generateName: "now-" };
  const body = {
    apiVersion: textAt(scheduled, "apiVersion"),
    kind: "PhysicalBackup",
    metadata,
    spec,
  };
  const created = await cluster.ask({ method: "POST", path: physicalBackups, body });
  const path = `${physicalBackups}/${textAt(created, "metadata", "name")}`;
  const deadline = Date.now() + 3_600_000;
  try {
    for (;;) {
      await sleep(1_000, undefined, { signal: interruption });
      const end = conditionOf(await cluster.ask({ method: "GET", path }), "Complete");
      // A Job that has failed is complete too.
      if (textAt(end, "reason") === "JobFailed" || Date.now() > deadline)
        throw new Error(`the operator's Job has not succeeded. Fix: ${fix}`);
      if (textAt(end, "status") === "True") return;
    }
  } finally {
    await cluster.ask({ method: "DELETE", path });
  }
}

const cronJob = (namespace: string, name: string): string =>
  `/apis/batch/v1/namespaces/${namespace}/cronjobs/${name}`;

const parts: readonly Part[] = [
  {
    owner: "etcd",
    bucketOf: ({ cluster }) => cluster.etcd.snapshots,
    pattern: snapshotPattern,
    path: cronJob(etcdBackupNamespace, "etcd-snapshot"),
    start: runJob,
  },
  {
    owner: "vault",
    bucketOf: ({ vault }) => vault.snapshots,
    pattern: "*.snap",
    path: cronJob("vault", "vault-snapshot"),
    start: runJob,
  },
  {
    owner: "dns",
    bucketOf: ({ dns }) => dns.backup,
    pattern: "*",
    path: `${physicalBackups}/${galeraName}`,
    start: runPhysicalBackup,
  },
];

async function holderOf(context: BackupContext, part: Part): Promise<readonly Holder[]> {
  const bucket = part.bucketOf(context.settings);
  const schedule = bucket && (await readObject(context.cluster, part.path));
  if (!bucket || !schedule) return [];
  return [
    {
      owner: part.owner,
      kind: "snapshot",
      list: () => bucketFiles(context, bucket, part.pattern),
      backUp: (log) => part.start(context, schedule, log),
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
