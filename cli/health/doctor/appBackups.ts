import { backedUpPaths } from "../../../platform/apps/components/volumeBackup";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { appsIn } from "../../../platform/apps/model/resolved";
import { backupSites, maintenanceName } from "../../../platform/backups/model/server";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { messageOf } from "../../../base/messageOf";
import { namespace as bucketsNamespace } from "../../../platform/features/buckets/requests";
import { nameOf, namespaceOf, qualifiedName } from "../../stack/cluster/objects";
import { type BackupObjects, type BackupVerdict, claimsKind, isFault } from "../backupJudge";
import { backUpNow, runAgain } from "../backupSteps";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";
import { maintenanceFindings } from "./backupMaintenance";
import { deployedCluster } from "./deployedCluster";
import { findingOf, isOfFiles, judgedBackups } from "./judgedBackups";
import { restoreFirst, withRestoreStep } from "./unfinishedRestore";

/** Words a verdict on volumes, claims, buckets or their verification. */
export function appBackupFindings(
  cluster: BackupObjects,
  verdict: BackupVerdict,
): readonly Finding[] {
  const { owner, kind, name, cronJob, progress } = verdict;
  const worded = (subject: string, fix: string): readonly Finding[] => [
    findingOf(cluster, verdict, subject, fix),
  ];
  // The line of their CronJob stands for the claims that are backed up.
  if (cronJob === undefined)
    return isFault(verdict) || progress ? worded(`${owner}/${name}`, backUpNow(verdict)) : [];
  if (kind === maintenanceName) return maintenanceFindings(cluster, verdict);
  if (kind === claimsKind) return worded(nameOf(cronJob), runAgain(cronJob, cluster.time));
  if (kind === "volumes") return worded(owner, backUpNow(verdict, `hybrid app backup ${owner}`));
  return worded(`buckets of ${owner}`, backUpNow(verdict));
}

/** The CronJobs of backups that the state has, and the cluster lacks. The other checks take them for undeployed. */
async function deletedCronJobs(
  { stack, state }: CheckContext,
  existing: readonly string[],
): Promise<readonly Finding[]> {
  const isOfBackups = (cronJob: KubernetesObject): boolean =>
    nameOf(cronJob) === "backup" ||
    [backupNamespace, bucketsNamespace].includes(namespaceOf(cronJob));
  return (await state.overview()).deployment.resources
    .map(({ inputs = {} }) => inputs as KubernetesObject)
    .filter((object) => object.kind === "CronJob" && isOfBackups(object))
    .map(qualifiedName)
    .filter((name) => !existing.includes(name))
    .map((name) =>
      problem(name, "this CronJob was deleted", `hybrid up --refresh --stack ${stack}`),
    );
}

const notDeployed = (name: string): Finding => ok(name, "its backup is not deployed yet");

/** @param names the applications whose volumes the stack file backs up */
async function deployedFindings(
  context: CheckContext,
  names: readonly string[],
): Promise<readonly Finding[]> {
  const { cluster, verdicts } = await judgedBackups(context);
  const existing = cluster.lists.cronJobs.map(qualifiedName);
  const deleted = await deletedCronJobs(context, existing).catch((error: unknown) => [
    unknown("CronJobs", messageOf(error), "kubectl get cronjobs --all-namespaces"),
  ]);
  const known = [...verdicts.map(({ key }) => key), ...deleted.map(({ subject }) => subject)];
  const unread = cluster.unread.backupReports;
  const own = verdicts.filter((verdict) => !isOfFiles(verdict));
  const restore = deleted.length > 0 || own.some(isFault) ? await restoreFirst(context) : undefined;
  const advised = withRestoreStep(restore);
  const ofVerdicts = own.flatMap((verdict) => {
    const findings = appBackupFindings(cluster, verdict);
    // Damage can be what has stopped the restore.
    return verdict.lastRun?.faults.length ? findings : findings.map(advised);
  });
  return [
    ...deleted.map(advised),
    ...names.filter((name) => !known.includes(`${name}/backup`)).map(notDeployed),
    ...ofVerdicts,
    ...(unread === undefined ? [] : [unknown("claims and buckets", unread, "hybrid status")]),
  ];
}

/** Checks that the volumes of each application, the other claims and the buckets have a recent, intact backup. */
export const appBackups: Check = {
  name: "app-backups",
  run: async (context) => {
    const { settings } = context;
    const names = appsIn(settings)
      .filter((app) => backedUpPaths(app).length > 0)
      .map(({ name }) => name);
    if (settings.appBackups === undefined) {
      if (names.length === 0) return [];
      const seen = `is not set, so the volumes of ${names.join(", ")} have no backups`;
      return [
        {
          ...problem("backup", seen, "set hybrid:backup (docs/operate/backups.md)"),
          isUnset: true,
        },
      ];
    }
    if (backupSites(settings).length === 0) return [];
    if ((await deployedCluster(context)) === undefined) return names.map(notDeployed);
    return deployedFindings(context, names).catch((error: unknown) =>
      ["CronJobs", ...names, "verification", "claims and buckets"].map((subject) =>
        unknown(subject, messageOf(error), "hybrid status"),
      ),
    );
  },
};
