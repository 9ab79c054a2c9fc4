import type { Json } from "../../../config/json";
import { Application } from "../../stack/cluster/application";
import { runStep } from "../../stack/cluster/job";
import { namespaceOf } from "../../stack/cluster/objects";
import { type PlatformJob, platformJobs } from "../jobs";
import { bucketFiles } from "./bucketFiles";
import type { BackupContext, Holder, HolderSearch, Log } from "./holder";

/* etcd, the objects, Vault and the DNS database. Each backup is one file. */

const fix = "'hybrid doctor --only copies' checks the bucket";

async function runJob(context: BackupContext, template: Json, log: Log): Promise<void> {
  const namespace = new Application(context, namespaceOf(template), log);
  await runStep(namespace, { title: "taking a snapshot", template, fix, givesUp: true });
}

async function holderOf(
  context: BackupContext,
  owner: string,
  job: PlatformJob,
): Promise<readonly Holder[]> {
  const bucket = job.bucketOf(context.settings);
  const path = `/apis/batch/v1/namespaces/${job.namespace}/cronjobs/${job.name}`;
  const schedule = bucket && (await context.cluster.find(path));
  if (!bucket || !schedule) return [];
  return [
    {
      owner,
      kind: "snapshot",
      list: () => bucketFiles(context, bucket, job.pattern),
      backUp: (log) => runJob(context, schedule, log),
    },
  ];
}

export const platform: HolderSearch = {
  what: "etcd, Vault and DNS",
  find: async (context, owner) => {
    const wanted = Object.entries(platformJobs).filter(([name]) => name === (owner ?? name));
    return (await Promise.all(wanted.map(([name, job]) => holderOf(context, name, job)))).flat();
  },
};
