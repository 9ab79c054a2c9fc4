import { type Connection, ignoreNotFound } from "../../../components/shared/kubernetes/connection";
import { maintenanceName } from "../../../platform/backups/model/server";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { objectAt, objectsAt } from "../../../base/json";
import type { ContainerStatus, CronJob, Job, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { annotationOf, labelOf, nameOf } from "../../stack/cluster/objects";

type Requests = Pick<Connection, "ask">;

const batch = `/apis/batch/v1/namespaces/${backupNamespace}`;

/** On a Job of the maintenance: the repositories that were repaired after it, separated by spaces. */
const repairedKey = "hybrid.cluster/repaired";

/** The last run of the maintenance that has ended. */
export interface MaintenanceRun {
  readonly job: string;
  /** ISO 8601. */
  readonly time: string;
  /** Whether it has reached every repository. */
  readonly isComplete: boolean;
  /**
   * `damaged`: data was read, and is wrong. `unreadable`: the bucket failed a request. `failed`: another error kept
   * expired backups. Without those repaired since.
   */
  readonly faults: readonly { readonly fault: string; readonly repository: string }[];
  readonly repaired: readonly string[];
}

/** The newest Job of a CronJob that has ended. */
export const lastEndOf = (jobs: readonly Job[], cronJob: string) =>
  jobs
    .filter((job) => job.metadata?.ownerReferences?.some(({ name }) => name === cronJob))
    .flatMap((job) =>
      (job.status?.conditions ?? [])
        .filter(({ type }) => type === "Complete" || type === "Failed")
        .map((end) => ({ job, time: end.lastTransitionTime ?? "", type: end.type })),
    )
    .toSorted((a, b) => a.time.localeCompare(b.time))
    .at(-1);

/** Undefined without a backup server. */
export const maintenanceCronJob = (connection: Requests): Promise<CronJob | undefined> =>
  connection
    .ask({ method: "GET", path: `${batch}/cronjobs/${maintenanceName}` })
    .then(objectAt, ignoreNotFound);

const jobNameLabel = "batch.kubernetes.io/job-name";

type Termination = NonNullable<ContainerStatus["state"]>["terminated"];

function endOfScript(pods: readonly Pod[], job: string): Termination {
  const pod = pods.find((candidate) => labelOf(candidate, jobNameLabel) === job);
  return pod?.status?.containerStatuses?.[0]?.state?.terminated;
}

/** The last run among the Jobs and pods of the backup server's namespace. */
export function maintenanceRunIn(
  jobs: readonly Job[],
  pods: readonly Pod[],
): MaintenanceRun | undefined {
  const last = lastEndOf(jobs, maintenanceName);
  if (last === undefined) return undefined;
  const job = nameOf(last.job);
  const repaired: readonly string[] = annotationOf(last.job, repairedKey).match(/\S+/g) ?? [];
  const end = last.type === "Failed" ? endOfScript(pods, job) : undefined;
  const faults = [...(end?.message ?? "").matchAll(/^(\w+) (\S+)$/gm)].map(
    ([, fault = "", repository = ""]) => ({ fault, repository }),
  );
  return {
    job,
    time: last.time,
    isComplete: last.type === "Complete" || (end?.exitCode === 1 && faults.length > 0),
    faults: faults.filter(({ repository }) => !repaired.includes(repository)),
    repaired,
  };
}

export async function readMaintenance(connection: Requests): Promise<MaintenanceRun | undefined> {
  const jobs = objectsAt(await connection.ask({ method: "GET", path: `${batch}/jobs` }), "items");
  const run = maintenanceRunIn(jobs, []);
  if (run === undefined || run.isComplete) return run;
  const pods = await connection.ask({
    method: "GET",
    path: `/api/v1/namespaces/${backupNamespace}/pods`,
    query: { labelSelector: `${jobNameLabel}=${run.job}` },
  });
  return maintenanceRunIn(jobs, objectsAt(pods, "items"));
}

/** Takes a repository out of the faults of the last run. */
export async function recordRepair(connection: Requests, repository: string): Promise<void> {
  const run = await readMaintenance(connection);
  if (run?.faults.some((fault) => fault.repository === repository) !== true) return;
  await connection.ask({
    method: "PATCH",
    path: `${batch}/jobs/${run.job}`,
    contentType: "application/merge-patch+json",
    body: { metadata: { annotations: { [repairedKey]: [...run.repaired, repository].join(" ") } } },
  });
}
