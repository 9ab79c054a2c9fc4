import { backedUpPaths } from "../../../components/apps/volumeBackup";
import { type Connection, isNotFound } from "../../../components/kubernetes/connection";
import { appsIn } from "../../../config/model/apps/resolved";
import { backupNamespace, backupSites } from "../../../config/model/backups/server";
import { type Json, textAt } from "../../../config/base/json";
import { messageOf } from "../../../config/base/messageOf";
import { namespace as bucketsNamespace } from "../../../features/buckets/requests";
import { lastEndOf } from "../../backups/server/maintenance";
import type { Cluster } from "../../stack/cluster/cluster";
import { nameOf, namespaceOf, qualifiedName } from "../../stack/cluster/objects";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";
import { checkMaintenance } from "./backupMaintenance";
import { deployedCluster } from "./deployedCluster";
import { checkCronJob, checkOtherBackups, runningKeys, underWay } from "./otherBackups";

/** Reads the Jobs, not the bucket: a failed run can also have written a snapshot. */
export async function checkAppBackup(
  connection: Pick<Connection, "ask">,
  app: string,
  now: Date,
): Promise<Finding> {
  const get = (resource: string): Promise<Json> =>
    connection.ask({ method: "GET", path: `/apis/batch/v1/namespaces/${app}/${resource}` });
  const cronJob = await get("cronjobs/backup");
  const last = lastEndOf(await get("jobs"), "backup");
  const fix = `hybrid app backup ${app}`;
  if (last?.type === "Failed") return problem(app, "the last backup failed", fix);
  return checkCronJob(cronJob, app, fix, now, last?.time ?? "");
}

/** The CronJobs of backups that the state has, and the cluster lacks. The other checks take them for undeployed. */
async function deletedCronJobs(
  { stack, state }: CheckContext,
  cluster: Cluster,
): Promise<readonly Finding[]> {
  const existing = (await cluster.list("/apis/batch/v1/cronjobs")).map(qualifiedName);
  const isOfBackups = (job: Json): boolean =>
    nameOf(job) === "backup" || [backupNamespace, bucketsNamespace].includes(namespaceOf(job));
  return (await state.overview()).deployment.resources
    .map(({ inputs = {} }) => inputs as Json)
    .filter((one) => textAt(one, "kind") === "CronJob" && isOfBackups(one))
    .map(qualifiedName)
    .filter((name) => !existing.includes(name))
    .map((name) =>
      problem(name, "this CronJob was deleted", `hybrid up --refresh --stack ${stack}`),
    );
}

/** Checks that the volumes of each application, the other claims and the buckets have a recent, intact backup. */
export const appBackups: Check = {
  name: "app-backups",
  run: async (context) => {
    const { settings, now } = context;
    const names = appsIn(settings)
      .filter((app) => backedUpPaths(app).length > 0)
      .map(({ name }) => name);
    if (settings.appBackups === undefined) {
      if (names.length === 0) return [];
      const seen = `is not set, so the volumes of ${names.join(", ")} have no backups`;
      return [{ ...problem("backup", seen, "set hybrid:backup (docs/backups.md)"), isUnset: true }];
    }
    if (backupSites(settings).length === 0) return [];
    const connection = await deployedCluster(context);
    const notDeployed = (name: string): Finding => ok(name, "its backup is not deployed yet");
    if (connection === undefined) return names.map(notDeployed);
    const deleted = await deletedCronJobs(context, connection).catch((error: unknown) => [
      unknown("CronJobs", messageOf(error), "kubectl get cronjobs --all-namespaces"),
    ]);
    const left = names.filter((name) => !deleted.some((one) => one.subject === `${name}/backup`));
    // The checks below report a cluster that cannot be read.
    const running = await runningKeys(connection).catch((): readonly string[] => []);
    const findings = await Promise.all([
      ...left.map(async (name) =>
        running.includes(`${name}/backup`)
          ? ok(name, underWay)
          : checkAppBackup(connection, name, now).catch((error: unknown) =>
              isNotFound(error)
                ? notDeployed(name)
                : unknown(name, messageOf(error), `kubectl -n ${name} get jobs`),
            ),
      ),
      checkMaintenance(connection, now).catch((error: unknown) =>
        unknown("verification", messageOf(error), `kubectl -n ${backupNamespace} get jobs`),
      ),
      settings.backup === undefined
        ? []
        : checkOtherBackups(connection, now, running).catch((error: unknown) =>
            unknown("claims and buckets", messageOf(error), "hybrid status"),
          ),
    ]);
    return [...deleted, ...findings.flat()];
  },
};
