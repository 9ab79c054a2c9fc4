import { inventoryOf } from "../../../config/model/backups/inventory";
import { maximumAgeHours } from "../../backups/age";
import { type BackupJob, backupJobs } from "../../backups/jobs";
import { UnavailableError } from "../../base/unavailableError";
import { RcloneError } from "../../stack/bucket/bucket";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";
import { sharedFolders } from "./bucket";
import { isUndeployed } from "./undeployed";

async function checkAge(context: CheckContext, job: BackupJob): Promise<Finding> {
  const { name, settings, pattern, command, schedule } = job;
  const subject = `${name} in ${settings.bucket}/${settings.prefix}`;
  const limit = maximumAgeHours(settings.cron, context.now);
  if (limit === undefined) {
    const fix = "set cron to five fields that match a date, in UTC, such as '23 3 * * *'";
    return problem(subject, `the schedule never runs, got '${settings.cron}'`, fix);
  }
  const newest = (await context.bucket.folder(settings).files(pattern)).at(-1)?.time.getTime();
  if (newest === undefined) {
    if ((await context.state.outputs())["kubeconfig"] === undefined)
      return ok(subject, "no backup, because the cluster is not deployed yet");
    return schedule !== undefined && (await isUndeployed(context, schedule))
      ? ok(subject, "its backup is not deployed yet")
      : problem(subject, "no backup", command);
  }
  const ageHours = (context.now.getTime() - newest) / 3_600_000;
  const seen = `the newest backup is ${ageHours.toFixed(1)} hours old, maximum ${limit.toFixed(0)}`;
  return ageHours <= limit ? ok(subject, seen) : problem(subject, seen, command);
}

/** Data for which the stack file configures no backups. */
function missingJobs({ settings }: CheckContext): readonly Finding[] {
  const names = inventoryOf(settings)
    .filter(({ backup }) => backup.by === "nothing" && backup.isWanted)
    .map(({ name }) => name);
  const shown = [...names.slice(0, 4), ...(names.length > 4 ? [`${names.length - 4} more`] : [])];
  const seen = "is not set, so there are no backups";
  // A feature that states no data has a setting of its own.
  const others = (settings.features ?? [])
    .flatMap(({ plan }) => (plan.data === undefined ? (plan.backups ?? []) : []))
    .flatMap(({ path, bucket }) => (bucket === undefined ? [path] : []));
  return [
    ...(names.length > 0
      ? [problem("backup", `${seen} of ${shown.join(", ")}`, "set hybrid:backup (docs/backups.md)")]
      : []),
    ...[...new Set(others)].map((key) => problem(key, seen, `set a bucket in hybrid:${key}`)),
  ].map((finding) => ({ ...finding, isUnset: true }));
}

/** Checks that the buckets have recent backups of etcd, the DNS database, Vault and the features. */
export const copies: Check = {
  name: "copies",
  run: async (context) => {
    const findings = backupJobs(context.settings).map((job) =>
      checkAge(context, job).catch((error: unknown) => {
        if (!(error instanceof UnavailableError)) throw error;
        const finding = error instanceof RcloneError && error.isMissing ? problem : unknown;
        return finding(job.name, error.problem, error.fix);
      }),
    );
    return [...missingJobs(context), ...sharedFolders(context), ...(await Promise.all(findings))];
  },
};
