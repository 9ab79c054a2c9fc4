import { Application } from "../../stack/cluster/application";
import { runStep } from "../../stack/cluster/job";
import { type PlatformJob, platformJobs } from "../jobs";
import { bucketFiles } from "./bucketFiles";
import type { BackupContext, Holder, HolderSearch } from "./holder";

/* etcd, the objects, Vault and the DNS database. Each backup is one file. */

const fix = "'hybrid doctor --only copies' checks the bucket";

async function holderOf(
  context: BackupContext,
  owner: string,
  job: PlatformJob,
): Promise<readonly Holder[]> {
  const bucket = job.bucketOf(context.settings);
  const path = `/apis/batch/v1/namespaces/${job.namespace}/cronjobs/${job.name}`;
  const template = bucket && (await context.cluster.find(path));
  if (!bucket || !template) return [];
  return [
    {
      owner,
      kind: "snapshot",
      cronJob: path,
      list: () => bucketFiles(context, bucket, job.pattern),
      backUp: async (log) => {
        const app = new Application(context, job.namespace, log);
        const title = "taking a snapshot";
        await runStep(app, { title, template, fix, givesUp: true, kind: "backup" });
      },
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
