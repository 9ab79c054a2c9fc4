import { isNotFound } from "../../../components/shared/kubernetes/connection";
import { FixableError } from "../../../base/fixableError";
import type { Job } from "../../../base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../base/messageOf";
import { isTransient } from "../../base/wait";
import type { Application } from "./application";
import { podOfCronJob } from "./cronJob";
import { jobManifest, jobNameOf } from "./jobManifest";
import { isAdoptable, type JobStep } from "./jobStep";
import { controllerOf, isActive, isDeleted, isOfTenant, nameOf, uidOf } from "./objects";
import { hasStarted, isResult, type JobStatus, startLimitSeconds, watchJob } from "./watchJob";
import { endEarlierJobs, hasGivenUp, isWriter } from "./writingJobs";

/** The command has lost sight of a Job, and has left it alone. */
export class JobGoesOnError extends FixableError {}

/**
 * Two backups at once would upload the same data, so a backup waits for the Jobs of its CronJob that run. A tenant's
 * quota has room for one pod of a command, so its steps wait for a Job that writes. This deletes a Job whose pod has
 * not started: that holds back the others, and may have an outdated template.
 */
async function awaitEarlierJobs(app: Application, step: JobStep): Promise<void> {
  const hasQuota = isOfTenant(podOfCronJob(step.template));
  if (step.kind !== "backup" && !hasQuota) return;
  const jobs: readonly Job[] = await app.cluster.list(app.path("batch", "jobs"));
  for (const job of jobs) {
    const isInTheWay = hasQuota
      ? isWriter(job)
      : (controllerOf(job)?.name ?? "") === nameOf(step.template);
    if (!isInTheWay) continue;
    const name = nameOf(job);
    const pod =
      (job.status?.active ?? 0) > 0 &&
      (await app.pods(`batch.kubernetes.io/job-name=${name}`)).find(isActive);
    if (!pod) continue;
    if (!hasStarted(pod)) {
      await app.removeJob(name);
    } else {
      app.log(
        `  waiting for the running Job ${name}. To end it: kubectl -n ${app.name} delete job ${name}`,
      );
      await watchJob(app, step, name).catch((error: unknown) => {
        if (!isNotFound(error)) throw error;
      });
    }
  }
}

/** A CronJob starts no Job while its status lists one. A role without this right only risks a second upload. */
async function holdSchedule(app: Application, { template }: JobStep, job: Job): Promise<void> {
  const active = {
    apiVersion: "batch/v1",
    kind: "Job",
    namespace: app.name,
    name: nameOf(job),
    uid: uidOf(job),
  };
  const path = app.path("batch", `cronjobs/${nameOf(template)}/status`);
  await app.cluster.patch(path, { status: { active: [active] } }).catch(() => undefined);
}

/** Ends the Jobs that are in the way of a step. @returns whether its own Job runs already, or is complete */
async function adopts(app: Application, step: JobStep, name: string): Promise<boolean> {
  const ownTargets = step.kind === "write" ? step.targets : [];
  await endEarlierJobs(app, (job, targets) =>
    nameOf(job) === name
      ? hasGivenUp(job) || isDeleted(job)
      : targets.some((target) => ownTargets.includes(target)),
  );
  return (await app.cluster.find(app.path("batch", `jobs/${name}`))) !== undefined;
}

/** A Job that the command no longer watches. */
interface LeftJob {
  readonly name: string;
  /** False if the response to its creation is missing. */
  readonly isCreated: boolean;
}

const stateText = ({ name, isCreated }: LeftJob): string =>
  `The Job ${name} ${isCreated ? "goes on" : "may run"}`;

const deleteCommand = (app: Application, name: string): string =>
  `kubectl -n ${app.name} delete job ${name}`;

const continueFix = (app: Application, name: string): string =>
  `repeat the command, which continues with it. To end it: ${deleteCommand(app, name)}`;

/** Ctrl-C ends a Job, unless it writes. */
async function onInterruption(app: Application, step: JobStep, job: LeftJob): Promise<void> {
  const { name } = job;
  if (step.kind === "write") {
    app.log(`${stateText(job)} in the cluster. Fix: ${continueFix(app, name)}`);
    return;
  }
  await app.removeJob(name).catch(() => {
    app.log(`the Job ${name} may go on. Fix: ${deleteCommand(app, name)}`);
  });
}

function goesOnError(
  app: Application,
  step: JobStep,
  job: LeftJob,
  cause: unknown,
): JobGoesOnError {
  const fix = isAdoptable(step)
    ? continueFix(app, job.name)
    : `when 'kubectl -n ${app.name} get job ${job.name}' shows that it has ended, repeat the command`;
  return new JobGoesOnError(
    `${app.name}: ${step.title}: ${messageOf(cause)}\n${stateText(job)}`,
    fix,
    { cause },
  );
}

/** Creates or adopts the Job of a step, and watches it. */
async function runJob(app: Application, step: JobStep, name: string): Promise<JobStatus> {
  let isCreated = isAdoptable(step) && (await adopts(app, step, name));
  if (isCreated) app.log(`  continuing with the Job ${name} of an earlier command`);
  else await awaitEarlierJobs(app, step);
  const manifest = await jobManifest(app, step, name);
  try {
    if (!isCreated) {
      const job = await app.cluster.create(app.path("batch", "jobs"), manifest);
      isCreated = true;
      if (step.kind === "backup") await holdSchedule(app, step, job);
    }
    return await watchJob(app, step, name);
  } catch (error) {
    if (app.interruption.aborted) {
      await onInterruption(app, step, { name, isCreated });
      throw error;
    }
    const mayExist = !isNotFound(error) && (isCreated || isTransient(error));
    throw mayExist ? goesOnError(app, step, { name, isCreated }, error) : error;
  }
}

/**
 * Runs a step to its end, and prints its log meanwhile. Ctrl-C ends its pod, unless it writes. An error of the
 * connection does not.
 *
 * @returns the lines that match `results`
 * @throws JobGoesOnError
 */
export async function runStep(app: Application, step: JobStep): Promise<readonly string[]> {
  app.interruption.throwIfAborted();
  await app.cluster.announce();
  app.log(`${step.title} …`);
  // Ctrl-C can come before the response that would have the name.
  const name = await jobNameOf(app, step);
  const { phase, lines } = await runJob(app, step, name);
  if (step.script !== undefined || phase === "pending") await app.removeJob(name);
  if (phase === "pending")
    throw new FixableError(
      `${app.name}: ${step.title} has not started after ${startLimitSeconds} s`,
      `'hybrid status' shows a node that is down; otherwise see: kubectl -n ${app.name} get events`,
    );
  if (phase === "failed")
    throw new FixableError(`${app.name}: ${step.title} failed, see the log above`, step.fix);
  return lines.filter((line) => isResult(step, line));
}
