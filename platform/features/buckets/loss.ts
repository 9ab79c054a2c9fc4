import { Application } from "../../../cli/stack/cluster/application";
import { bucketHolder } from "../../../cli/backups/data/bucketHolder";
import type { Holder, Log } from "../../../cli/backups/data/holder";
import { regularOf } from "../../../cli/backups/data/selection";
import { listSeries } from "../../../cli/backups/data/series";
import { controllerOf, nameOf } from "../../../cli/stack/cluster/objects";
import { lastUntil } from "../../../cli/backups/loss/files";
import type { DataContext } from "../../../cli/backups/loss/loss";
import type { FeatureLoss } from "../../../cli/backups/loss/store";
import { waitUntil } from "../../../cli/stack/cluster/waits";
import { FixableError } from "../../../base/fixableError";
import { bucketJobName } from "../../backups/model/buckets";
import { objectAt } from "../../../base/json";
import type { CronJob, Deployment, Job } from "../../../base/kubernetes/kinds/builtIn";
import { bucketsOfTenant } from "../../../migrations/operations/restorePlan";
import { type User, usersIn } from "./access";
import { declaredBuckets } from "./declared";
import { namespace, serverName } from "./requests";

/** For a stored plan that names none of a tenant's buckets. */
async function unnamedBuckets(
  context: DataContext,
  user: User,
  at: string | undefined,
  log: Log,
): Promise<readonly string[]> {
  const { cluster } = context;
  const path = `/apis/batch/v1/namespaces/${namespace}/cronjobs/${bucketJobName(user.namespace)}`;
  const template: CronJob = objectAt(await cluster.ask({ method: "GET", path }));
  const all = await listSeries(
    new Application(context, namespace, log),
    { template },
    "bucket",
    "",
  );
  return bucketsOfTenant(regularOf(all), lastUntil(all, at), await declaredBuckets(context, user));
}

/** Crossplane creates the Jobs again that make buckets public. */
async function repeatSetup(context: DataContext, owner: string): Promise<void> {
  const path = `/apis/batch/v1/namespaces/${owner}/jobs`;
  const jobs: readonly Job[] = await context.cluster.findAll(path);
  for (const job of jobs) {
    if (controllerOf(job)?.kind === "Bucket" && (job.status?.succeeded ?? 0) > 0)
      await context.cluster.remove(`${path}/${nameOf(job)}`, { propagationPolicy: "Background" });
  }
}

async function holders(
  context: DataContext,
  owner: string,
  { name, at }: { readonly name: string; readonly at: string | undefined },
  log: Log,
): Promise<readonly Holder[]> {
  const user = usersIn(context.settings).find((candidate) => candidate.namespace === owner);
  if (user === undefined)
    throw new FixableError(`${owner}: has no bucket in the stack file`, "give it one again");
  const runs = async (): Promise<boolean> => {
    const path = `/apis/apps/v1/namespaces/${namespace}/deployments/${serverName}`;
    const server: Deployment | undefined = await context.cluster.find(path);
    return (server?.status?.readyReplicas ?? 0) > 0;
  };
  await waitUntil(context, runs, "SeaweedFS to run", "hybrid status");
  if (!user.buckets.endsWith("*"))
    return [bucketHolder(context, { owner, namespace, bucket: user.buckets }, true)];
  await repeatSetup(context, owner);
  const names = name ? [name] : await unnamedBuckets(context, user, at, log);
  return names.map((bucket) => bucketHolder(context, { owner, namespace, bucket }, false));
}

const loss: FeatureLoss = { buckets: { claim: { namespace, name: serverName }, holders } };

export default loss;
