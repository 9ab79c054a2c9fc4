import type { CronJob } from "../../../base/kubernetes/kinds/builtIn";

/** What each kind of step states. */
export interface JobOptions {
  /** Such as `reading the backups`. */
  readonly title: string;
  readonly fix: string;
  /** The CronJob whose pod it uses. */
  readonly template: CronJob;
  /** Default: that of the template. The Job then stays in the history of the CronJob. */
  readonly script?: string;
  /** Claims to mount. Default: all. */
  readonly claims?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** Lines of the log that are results for the caller, and are not printed. */
  readonly results?: RegExp;
  /** It fails if its pod has not started after five minutes. By default it waits. */
  readonly givesUp?: true;
  /** Of the backup that it reads, for the progress. */
  readonly sizeBytes?: number | undefined;
}

/** A short step, such as the listing of backups. */
interface PlainStep extends JobOptions {
  readonly kind?: never;
}

/** It waits for the running Jobs of its CronJob. It holds back the schedule, whose next Job could push it out of the history. */
interface BackupStep extends JobOptions {
  readonly kind: "backup";
}

/** It reads a whole backup, on the node of the pod that mounts its claims. */
interface VerificationStep extends JobOptions {
  readonly kind: "verification";
}

/** Its Job retries, and outlives Ctrl-C. The next command ends the Job if it writes something else to one of the targets. */
interface WriteStep extends JobOptions {
  readonly kind: "write";
  /** Claims by their names, and other data as `<kind>/<name>`. */
  readonly targets: readonly string[];
  /** Tells its Job from that of an earlier restore of the same backup. */
  readonly restoreId: string | undefined;
}

/** One run of restic or rclone in the cluster. */
export type JobStep = PlainStep | BackupStep | VerificationStep | WriteStep;

/** The Job of such a step has no deadline, and the next command continues with it. */
export const isAdoptable = ({ kind }: JobStep): boolean =>
  kind === "write" || kind === "verification";
