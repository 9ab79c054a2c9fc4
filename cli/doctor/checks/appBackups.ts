import { appsIn } from "../../../config/apps/resolved";
import { type Json, objectsAt, textAt } from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { backedUpPaths } from "../../../components/apps/volumeBackup";
import { Connection, isNotFound } from "../../../components/kubernetes/connection";
import { maximumAgeHours } from "../backupAge";
import { type Check, type Finding, ok, problem, unknown } from "../check";

/** The end of a Job of the CronJob `backup`; none while it runs. */
const endOf = (job: Json) =>
  objectsAt(job, "metadata", "ownerReferences").some(({ name }) => name === "backup")
    ? objectsAt(job, "status", "conditions")
        .filter(({ type }) => type === "Complete" || type === "Failed")
        .map((end) => ({ time: textAt(end, "lastTransitionTime"), type: end["type"] }))
    : [];

/** Reads the Jobs, not the bucket: a run that finds damage has also written a snapshot. */
export async function checkAppBackup(
  connection: Connection,
  app: string,
  now: Date,
): Promise<Finding> {
  const get = (resource: string): Promise<Json> =>
    connection.ask({ method: "GET", path: `/apis/batch/v1/namespaces/${app}/${resource}` });
  const cronJob = await get("cronjobs/backup");
  const last = objectsAt(await get("jobs"), "items")
    .flatMap(endOf)
    .toSorted((a, b) => a.time.localeCompare(b.time))
    .at(-1);
  const fix = `hybrid app backup ${app}`;
  if (last?.type === "Failed") return problem(app, "the last backup failed or found damage", fix);
  const since = last?.time ?? textAt(cronJob, "metadata", "creationTimestamp");
  const ageHours = (now.getTime() - Date.parse(since)) / 3_600_000;
  const seen =
    last === undefined ? "no backup yet" : `the newest backup is ${ageHours.toFixed(1)} hours old`;
  const limit = maximumAgeHours(textAt(cronJob, "spec", "schedule"), now) ?? 0;
  return ageHours <= limit ? ok(app, seen) : problem(app, seen, fix);
}

/** Checks that the volumes of each application have a recent, intact backup. */
export const appBackups: Check = {
  name: "app-backups",
  run: async ({ settings, outputs, now }) => {
    const names = appsIn(settings)
      .filter((app) => backedUpPaths(app).length > 0)
      .map(({ name }) => name);
    if (names.length === 0) return [];
    if (settings.appBackups === undefined) {
      const seen = `is not set, so the volumes of ${names.join(", ")} have no backups`;
      return [problem("appBackups", seen, "set a bucket in hybrid:appBackups")];
    }
    const { kubeconfig } = await outputs();
    const notDeployed = (name: string): Finding => ok(name, "its backup is not deployed yet");
    if (typeof kubeconfig !== "string") return names.map(notDeployed);
    const connection = Connection.fromKubeconfig(kubeconfig);
    return Promise.all(
      names.map((name) =>
        checkAppBackup(connection, name, now).catch((error: unknown) =>
          isNotFound(error)
            ? notDeployed(name)
            : unknown(name, messageOf(error), `kubectl -n ${name} get jobs`),
        ),
      ),
    );
  },
};
