import {
  type CopyMark,
  copyMarkOf,
  unfinishedJobError,
} from "../../../platform/apps/deployed/copyMark";
import type { CronJob, Deployment } from "../../../base/kubernetes/kinds/builtIn";
import type { Application } from "../../stack/cluster/application";
import { Workloads } from "./workloads";

interface MarkedWorkload {
  readonly path: string;
  readonly resourceVersion: string;
  readonly mark: CopyMark | undefined;
}

/** The Deployment or the CronJob of an application, with the mark of a copy. */
export async function markedWorkload(app: Application): Promise<MarkedWorkload> {
  const server = app.path("apps", `deployments/${app.name}`);
  const deployment = await app.cluster.find(server);
  const path = deployment ? server : app.path("batch", `cronjobs/${app.name}`);
  const workload: Deployment | CronJob | undefined = deployment ?? (await app.cluster.find(path));
  const resourceVersion = workload?.metadata?.resourceVersion ?? "";
  return { path, resourceVersion, mark: copyMarkOf(workload, await app.pods()) };
}

/** The cause and the way out, if a restore or a copy has stopped the application. */
export async function unfinishedJobOf(app: Application): Promise<Error | undefined> {
  const { mark } = await markedWorkload(app);
  const isStopped =
    mark !== undefined || !(await new Workloads(app, { isApplication: true }).isRunning());
  return isStopped ? unfinishedJobError(app.name, mark) : undefined;
}

export async function refuseUnfinishedJob(app: Application): Promise<void> {
  const error = await unfinishedJobOf(app);
  if (error) throw error;
}
