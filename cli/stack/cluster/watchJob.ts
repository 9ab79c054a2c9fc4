import { containerStatuses } from "../../../components/shared/kubernetes/imagePulls";
import { objectAt } from "../../../base/json";
import type { ContainerStatus, Job, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { printable } from "../../base/terminal/printable";
import { NotYet } from "../../base/wait";
import type { Application } from "./application";
import type { JobStep } from "./jobStep";
import { conditionOf, createdAt, nameOf, newestBy, phaseOf } from "./objects";
import { plainLine, progressIn, progressText } from "./resticProgress";
import { hasGivenUp, isWriter } from "./writingJobs";

export const startLimitSeconds = 300;
/** How long the requests for the status of a Job may fail. */
const blindSeconds = 300;

export interface JobStatus {
  readonly phase: "pending" | "running" | "succeeded" | "failed";
  /** Why its pod has not started; otherwise empty. */
  readonly obstacle: string;
  /** The end of the log. After the end of the Job, the whole log. */
  readonly lines: readonly string[];
}

/** Why a pod has not started, as the scheduler or the kubelet reports it. */
function obstacleOf(pod: Pod | undefined): string {
  const ofKubelet = pod?.status?.containerStatuses?.[0]?.state?.waiting?.message ?? "";
  const ofScheduler = conditionOf(pod, "PodScheduled")?.message ?? "";
  return ofKubelet || ofScheduler;
}

export const hasStarted = (pod: Pod | undefined): boolean =>
  ["Running", "Succeeded", "Failed"].includes(phaseOf(pod)) ||
  containerStatuses(pod).some((status: ContainerStatus) => status.state?.running !== undefined);

/** The container that has failed. Undefined selects the main one. */
function failedContainer(pod: Pod | undefined): string | undefined {
  const statuses: readonly ContainerStatus[] = containerStatuses(pod);
  return statuses.find((status) => (status.state?.terminated?.exitCode ?? 0) !== 0)?.name;
}

async function readStatus(app: Application, step: JobStep, name: string): Promise<JobStatus> {
  const { cluster } = app;
  const job: Job = objectAt(
    await cluster.ask({ method: "GET", path: app.path("batch", `jobs/${name}`) }),
  );
  const succeeded = (job.status?.succeeded ?? 0) > 0;
  const failed = isWriter(job) ? hasGivenUp(job) : (job.status?.failed ?? 0) > 0;
  const pod = newestBy(await app.pods(`batch.kubernetes.io/job-name=${name}`), createdAt);
  const path = app.path("core", `pods/${nameOf(pod)}/log`);
  // The log of a backup grows for days.
  const query = {
    container: failedContainer(pod),
    tailLines: succeeded || failed ? undefined : "200",
  };
  const log = await cluster.askText({ method: "GET", path, query }).catch((error: unknown) => {
    if (succeeded && step.results !== undefined) throw error;
    return "";
  });
  const lines = log.split("\n").slice(0, -1);
  const obstacle = obstacleOf(pod);
  if (succeeded) return { phase: "succeeded", obstacle, lines };
  if (failed) return { phase: "failed", obstacle, lines };
  return { phase: hasStarted(pod) ? "running" : "pending", obstacle, lines };
}

const hasEnded = ({ phase }: JobStatus): boolean => phase === "succeeded" || phase === "failed";

export const isResult = ({ results }: JobStep, line: string): boolean =>
  results?.test(line) === true;

/** Of restic, or of rclone. */
const isProgress = (line: string): boolean => /^\[[\d:]+\] |%, .*, ETA /.test(line);

/** A verification copies into a repository that it throws away. */
const isOfDiscardedCopy = ({ kind }: JobStep, line: string): boolean =>
  kind === "verification" && /^\s*(copy started|snapshot \w+ saved)/.test(line);

/** Prints the obstacle and each line of the log once. It omits progress and results. */
function logPrinter(app: Application, step: JobStep): (status: JobStatus) => void {
  const printed = new Set([""]);
  return ({ obstacle, lines }) => {
    for (const line of [obstacle, ...lines.filter((text) => !isProgress(text))]) {
      const isHidden = isResult(step, line) || isOfDiscardedCopy(step, line);
      if (!printed.has(line) && !isHidden) app.log(`  ${printable(plainLine(line))}`);
      printed.add(line);
    }
  };
}

/** Prints the progress in a log, ever more rarely: after three hours, every 30 minutes. */
function progressPrinter(
  { wait, log }: Application,
  { sizeBytes }: JobStep,
): (status: JobStatus) => void {
  const start = wait.clock.milliseconds();
  let due = start;
  let shown = "";
  return ({ lines }) => {
    const now = wait.clock.milliseconds();
    const last = lines.findLast(isProgress) ?? shown;
    if (now < due || last === shown) return;
    due = now + Math.min(1_800_000, 10_000 + (now - start) / 6);
    shown = last;
    const progress = last.startsWith("[") && progressIn(lines.join("\n"), sizeBytes);
    log(`  ${progress ? progressText(progress) : printable(last)}`);
  };
}

/** Prints the log of a Job until its end. @returns its last status, which is `pending` if the step has given up */
export async function watchJob(app: Application, step: JobStep, name: string): Promise<JobStatus> {
  const { wait } = app;
  const printLog = logPrinter(app, step);
  const printProgress = progressPrinter(app, step);
  const look = async (): Promise<JobStatus> => {
    const status = await wait.until(() => readStatus(app, step, name), {
      what: `the status of the Job ${name}`,
      seconds: blindSeconds,
    });
    printLog(status);
    if (!hasEnded(status)) printProgress(status);
    return status;
  };

  const startLimit =
    wait.clock.milliseconds() + (step.givesUp ? startLimitSeconds * 1_000 : Infinity);
  const afterStart = await wait.until(
    async () => {
      const status = await look();
      const mayStillStart = status.phase === "pending" && wait.clock.milliseconds() < startLimit;
      return mayStillStart ? new NotYet(status.obstacle) : status;
    },
    { what: `the pod of the Job ${name}`, seconds: Infinity },
  );
  if (afterStart.phase !== "running") return afterStart;

  // The log shows the progress, and the Job ends if there is none.
  return wait.until(
    async () => {
      const status = await look();
      return hasEnded(status) ? status : new NotYet();
    },
    { what: step.title, seconds: Infinity, isSilent: true },
  );
}
