import { inventoryOf } from "../../../platform/backups/model/inventory";
import { retentionJob } from "../../../platform/features/postgres/databases";
import { maximumAgeHours } from "../../backups/age";
import { type BackupJob, backupJobs } from "../../backups/jobs";
import { UnavailableError } from "../../base/unavailableError";
import { RcloneError } from "../../stack/bucket/bucket";
import { type BackupObjects, type BackupVerdict, isFault } from "../backupJudge";
import { archiverLog, backUpNow, retentionLog } from "../backupSteps";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";
import { sharedFolders } from "./bucket";
import { deployedCluster, hasDeployedCluster } from "./deployedCluster";
import { findingOf, isOfFiles, type JudgedBackups, judgedBackups } from "./judgedBackups";
import { isUndeployed } from "./undeployed";
import { restoreFirst, withRestoreStep } from "./unfinishedRestore";

/** What the bucket shows of a job. */
interface Look {
  readonly job: BackupJob;
  readonly finding: Finding;
  /** The cluster runs, and the next deployment creates the job. */
  readonly isUndeployed?: true;
  /** The fix is a new backup. */
  readonly asksForBackup?: true;
  /** The bucket cannot be listed. */
  readonly isUnlisted?: true;
}

const subjectOf = ({ name, settings }: BackupJob): string =>
  `${name} in ${settings.bucket}/${settings.prefix}`;

async function checkAge(context: CheckContext, job: BackupJob): Promise<Look> {
  const { settings, pattern, command, schedule } = job;
  const subject = subjectOf(job);
  const limit = maximumAgeHours(settings.cron, context.now);
  if (limit === undefined) {
    const fix = "set cron to five fields that match a date, in UTC, such as '23 3 * * *'";
    return {
      job,
      finding: problem(subject, `the schedule never runs, got '${settings.cron}'`, fix),
    };
  }
  const newest = (await context.bucket.folder(settings).files(pattern)).at(-1)?.time.getTime();
  if (newest === undefined) {
    if (!(await hasDeployedCluster(context.state)))
      return { job, finding: ok(subject, "no backup, because the cluster is not deployed yet") };
    if (schedule !== undefined && (await isUndeployed(context, schedule)))
      return { job, finding: ok(subject, "its backup is not deployed yet"), isUndeployed: true };
    return { job, finding: problem(subject, "no backup", command), asksForBackup: true };
  }
  const ageHours = (context.now.getTime() - newest) / 3_600_000;
  const seen = `the newest backup is ${ageHours.toFixed(1)} hours old, maximum ${limit.toFixed(0)}`;
  if (ageHours <= limit) return { job, finding: ok(subject, seen) };
  return { job, finding: problem(subject, seen, command), asksForBackup: true };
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
      ? [
          problem(
            "backup",
            `${seen} of ${shown.join(", ")}`,
            "set hybrid:backup (docs/operate/backups.md)",
          ),
        ]
      : []),
    ...[...new Set(others)].map((key) => problem(key, seen, `set a bucket in hybrid:${key}`)),
  ].map((finding) => ({ ...finding, isUnset: true }));
}

const checkBucket = (context: CheckContext, job: BackupJob): Promise<Look> =>
  checkAge(context, job).catch((error: unknown) => {
    if (!(error instanceof UnavailableError)) throw error;
    const finding = error instanceof RcloneError && error.isMissing ? problem : unknown;
    return { job, finding: finding(job.name, error.problem, error.fix), isUnlisted: true };
  });

/** This check also runs where only the bucket can be reached, as in CI. */
const judgedIfReachable = (
  context: CheckContext,
): Promise<JudgedBackups | "undeployed" | "unread"> =>
  deployedCluster(context)
    .then<JudgedBackups | "undeployed">((cluster) =>
      cluster ? judgedBackups(context) : "undeployed",
    )
    .catch(() => "unread");

const isOfJob = ({ key }: BackupVerdict, { schedule }: BackupJob): boolean =>
  key === `${schedule?.namespace}/${schedule?.name}`;

/** A second base backup would only wait for the one that does not end. */
function fixOf(verdict: BackupVerdict, command?: string): string {
  const { database, isArchiveFailing, unfinishedSince } = verdict;
  const isStuck = isArchiveFailing === true || unfinishedSince !== undefined;
  return database && isStuck ? archiverLog(database) : backUpNow(verdict, command);
}

/** A file can be missing while the last Job has not failed, such as before the first one. */
function withStepOf(
  verdicts: readonly BackupVerdict[],
  { job, finding, asksForBackup }: Look,
): Finding {
  const verdict = verdicts.find((candidate) => isOfJob(candidate, job));
  return verdict && asksForBackup ? { ...finding, fix: fixOf(verdict, job.command) } : finding;
}

function withoutVerdict(look: Look): Finding {
  const { finding } = look;
  if (finding.outcome !== "ok" || look.isUndeployed) return finding;
  const seen = `${finding.seen}; its last job is not checked, because the cluster cannot be read`;
  return { ...finding, seen };
}

/** A fault of a job whose files this check does not list. */
function otherFault(cluster: BackupObjects, verdict: BackupVerdict): Finding {
  if (verdict.kind !== retentionJob)
    return findingOf(cluster, verdict, verdict.owner, fixOf(verdict));
  const fault = verdict.state === "failed" ? "has failed" : "is overdue";
  return problem(
    retentionJob,
    `the deletion of PostgreSQL's expired backups ${fault}`,
    retentionLog,
  );
}

/** The files in a bucket can add a problem to the verdicts on the cluster, and never remove one. */
async function checkJobs(context: CheckContext): Promise<readonly Finding[]> {
  const jobs = backupJobs(context.settings);
  if (jobs.length === 0) return [];
  const [judged, ...looks] = await Promise.all([
    judgedIfReachable(context),
    ...jobs.map((job) => checkBucket(context, job)),
  ]);
  if (judged === "undeployed") return looks.map(({ finding }) => finding);
  if (judged === "unread") return looks.map(withoutVerdict);
  const { cluster, verdicts } = judged;
  const faults = verdicts.filter((verdict) => isOfFiles(verdict) && isFault(verdict));
  const ofJobs = looks.flatMap((look) => {
    const { job, finding, isUnlisted } = look;
    const fault = faults.find((verdict) => isOfJob(verdict, job));
    const isUnread = job.schedule?.kind === "ScheduledBackup" && cluster.unread.databases;
    if (fault === undefined) return isUnread ? withoutVerdict(look) : withStepOf(verdicts, look);
    const ofCluster = findingOf(cluster, fault, subjectOf(job), fixOf(fault, job.command));
    // A bucket that cannot be listed has a fix of its own.
    return isUnlisted ? [finding, ofCluster] : ofCluster;
  });
  const others = faults
    .filter((verdict) => !jobs.some((job) => isOfJob(verdict, job)))
    .map((verdict) => otherFault(cluster, verdict));
  return [...ofJobs, ...others];
}

/** During a restore, a backup would save services whose data is not back. */
async function advised(
  context: CheckContext,
  findings: readonly Finding[],
): Promise<readonly Finding[]> {
  if (findings.every(({ outcome }) => outcome !== "problem")) return findings;
  // The cluster may not be reachable.
  const restore = await restoreFirst(context).catch(() => undefined);
  return findings.map(withRestoreStep(restore));
}

/** Checks that the buckets have recent backups of etcd, the DNS database, Vault and the features. */
export const copies: Check = {
  name: "copies",
  run: async (context) => [
    ...missingJobs(context),
    ...sharedFolders(context),
    ...(await advised(context, await checkJobs(context))),
  ],
};
