import {
  type CopyMark,
  copyMarkOf,
  copyPodName,
  unfinishedJob,
} from "../../config/deployed/apps/copyMark";
import { restoringAnnotation } from "../../config/model/apps/stopped";
import { type Json, textAt, valueAt } from "../../config/base/json";
import { type Connection, isNotFound } from "../kubernetes/connection";
import { fieldManager } from "../kubernetes/objectAnnotations";

/* Steps before the provider changes the workload of an application. */

const deploymentPath = (app: string): string =>
  `/apis/apps/v1/namespaces/${app}/deployments/${app}`;

const cronJobPath = (app: string, name: string): string =>
  `/apis/batch/v1/namespaces/${app}/cronjobs/${name}`;

const read = (api: Connection, path: string): Promise<Json> =>
  api.ask({ method: "GET", path }).catch((error: unknown) => {
    if (isNotFound(error)) return null;
    throw error;
  });

const hasSuspendedBackups = async (api: Connection, app: string): Promise<boolean> =>
  valueAt(await read(api, cronJobPath(app, "backup")), "spec", "suspend") === true;

function unfinished(app: string, mark?: CopyMark): Error {
  const { cause, next } = unfinishedJob(app, mark);
  return new Error(`application '${app}': ${cause}. Fix: ${next}; then run 'hybrid up' again`);
}

/** @throws Error while `hybrid app copy` is not complete */
async function rejectUnfinishedCopy(api: Connection, app: string, workload: Json): Promise<void> {
  const mark = copyMarkOf(workload, [
    await read(api, `/api/v1/namespaces/${app}/pods/${copyPodName}`),
  ]);
  if (mark) throw unfinished(app, mark);
}

/**
 * `hybrid app restore` stops an application and suspends its backups. The provider would overwrite the 0 replicas.
 *
 * @throws Error while a restore or a copy is not complete
 */
export async function rejectUnfinishedRestore(api: Connection, app: string): Promise<void> {
  const own = await read(api, deploymentPath(app));
  await rejectUnfinishedCopy(api, app, own);
  if (valueAt(own, "spec", "replicas") === 0 && (await hasSuspendedBackups(api, app)))
    throw unfinished(app);
}

/** The same for an application with a schedule, which the provider would resume. */
export async function rejectSuspendedByRestore(api: Connection, app: string): Promise<void> {
  const own = await read(api, cronJobPath(app, app));
  if (valueAt(own, "spec", "suspend") !== true) return;
  await rejectUnfinishedCopy(api, app, own);
  const isMarked = textAt(own, "metadata", "annotations", restoringAnnotation) !== "";
  if (isMarked || (await hasSuspendedBackups(api, app))) throw unfinished(app);
}

/**
 * Changes the strategy to `Recreate`, which restarts no pod. Kubernetes rejects it beside `rollingUpdate`, and a
 * server-side apply cannot remove that field if it has only its default.
 */
export async function switchToRecreate(api: Connection, app: string): Promise<void> {
  const path = deploymentPath(app);
  if (textAt(await read(api, path), "spec", "strategy", "type") !== "RollingUpdate") return;
  await api.ask({
    method: "PATCH",
    path,
    query: { fieldManager },
    contentType: "application/merge-patch+json",
    body: { spec: { strategy: { type: "Recreate", rollingUpdate: null } } },
  });
}
