import { type Json, textAt, valueAt } from "../../config/json";
import { type Connection, isNotFound } from "../kubernetes/connection";
import { fieldManager } from "../kubernetes/objectAnnotations";

/* Steps before the provider changes the Deployment of an application with volumes. */

const deploymentPath = (app: string): string =>
  `/apis/apps/v1/namespaces/${app}/deployments/${app}`;

const read = (api: Connection, path: string): Promise<Json> =>
  api.ask({ method: "GET", path }).catch((error: unknown) => {
    if (isNotFound(error)) return null;
    throw error;
  });

/**
 * `hybrid app restore` stops an application and suspends its backups. The provider would overwrite the 0 replicas.
 *
 * @throws Error while a restore is not complete
 */
export async function rejectUnfinishedRestore(api: Connection, app: string): Promise<void> {
  const backup = await read(api, `/apis/batch/v1/namespaces/${app}/cronjobs/backup`);
  if (valueAt(backup, "spec", "suspend") !== true) return;
  if (valueAt(await read(api, deploymentPath(app)), "spec", "replicas") !== 0) return;
  throw new Error(
    `application '${app}': its restore is running or was interrupted, so its files may be incomplete. ` +
      `Fix: complete 'hybrid app restore ${app}', then run 'hybrid up' again`,
  );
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
