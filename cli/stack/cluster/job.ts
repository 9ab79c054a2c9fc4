import { randomBytes } from "node:crypto";
import { refusalCode } from "../../../components/backup/names";
import { isNotFound } from "../../../components/kubernetes/connection";
import { containerStatuses } from "../../../components/kubernetes/imagePulls";
import { FixableError } from "../../../config/base/fixableError";
import { objectAt } from "../../../config/base/json";
import type {
  ContainerStatus,
  CronJob,
  Job,
  Pod,
  PodTemplate,
  Volume,
} from "../../../config/base/kubernetes/kinds/builtIn";
import { messageOf } from "../../../config/base/messageOf";
import { checksumOf } from "../../base/files/checksum";
import { printable } from "../../base/terminal/printable";
import { isTransient, NotYet } from "../../base/wait";
import type { Application } from "./application";
import { podOfCronJob } from "./cronJob";
import {
  claimNamesOf,
  conditionOf,
  controllerOf,
  createdAt,
  isActive,
  isDeleted,
  isOfTenant,
  nameOf,
  newestBy,
  nodeNameOf,
  phaseOf,
  selectorOf,
  uidOf,
} from "./objects";
import { plainLine, progressIn, progressText } from "./resticProgress";
import { endEarlierJobs, hasGivenUp, isWriter, writesAnnotation } from "./writingJobs";

/** One run of restic in the cluster. */
export interface JobStep {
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
  /** It waits for the running Jobs of its CronJob, and holds back the schedule, whose next Job could push it out of the history. */
  readonly isBackup?: true;
  /** It reads a whole backup: on the node of the pod that mounts its claims, and without a deadline. The next command adopts its Job. */
  readonly verifies?: true;
  /**
   * Its Job retries, has no deadline, and outlives the command. The next command adopts it, or ends it if it writes
   * something else to one of the targets.
   */
  readonly writes?: {
    /** Claims by their names, and other data as `<kind>/<name>`. */
    readonly targets: readonly string[];
    /** Tells its Job from that of an earlier restore of the same backup. */
    readonly restoreId: string | undefined;
  };
  /** Of the backup that it reads, for the progress. */
  readonly sizeBytes?: number | undefined;
}

/** restic itself repeats each request for 15 minutes. A complete Job waits a week for the next command. */
const writerSpec = {
  backoffLimit: 3,
  ttlSecondsAfterFinished: 7 * 86_400,
  podFailurePolicy: {
    rules: [
      { action: "Ignore", onPodConditions: [{ type: "DisruptionTarget", status: "True" }] },
      { action: "FailJob", onExitCodes: { operator: "In", values: [refusalCode] } },
    ],
  },
};

const startLimitSeconds = 300;
/** How long the looks at a Job may fail. */
const blindSeconds = 300;

const jobSpec = (template: CronJob): NonNullable<Job["spec"]> =>
  template.spec?.jobTemplate?.spec ?? {};

export const claimsOfCronJob = (template: CronJob): readonly string[] =>
  (podOfCronJob(template).spec?.volumes ?? [])
    .filter((volume) => volume.persistentVolumeClaim !== undefined)
    .map((volume) => volume.name ?? "");

const podOf = ({ template }: JobStep): PodTemplate => podOfCronJob(template);

const isPlaced = (pod: Pod): boolean => isActive(pod) && nodeNameOf(pod) !== "";

/** The name of a Job that is adopted follows from what it does. New disks under the same names get another. */
async function jobNameOf(app: Application, step: JobStep): Promise<string> {
  const { template, script, variables, writes, verifies, claims } = step;
  if (!writes && !verifies) return `${nameOf(template)}-${randomBytes(4).toString("hex")}`;
  const disks = (await app.cluster.list(app.path("core", "persistentvolumeclaims")))
    .filter((claim) => claimNamesOf(podOf(step)).includes(nameOf(claim)))
    .map((claim) => uidOf(claim));
  const work = JSON.stringify([script, variables, writes, claims, disks]);
  return `${nameOf(template)}-${checksumOf(work).slice(0, 8)}`;
}

type Affinity = NonNullable<NonNullable<Pod["spec"]>["affinity"]>;

/** A backup runs beside the pod that mounts the volumes. Without that pod, such a rule matches no node. */
async function affinityOf(app: Application, step: JobStep): Promise<Affinity> {
  const affinity = podOf(step).spec?.affinity ?? {};
  const isUser = (pod: Pod): boolean =>
    isPlaced(pod) && claimNamesOf(pod).some((claim) => claimNamesOf(podOf(step)).includes(claim));
  const user = step.verifies && (await app.pods()).find(isUser);
  if (user) {
    const matchFields = [{ key: "metadata.name", operator: "In", values: [nodeNameOf(user)] }];
    const required = { nodeSelectorTerms: [{ matchFields }] };
    return { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } };
  }
  const { podAffinity, ...others } = affinity;
  const [term] = podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
  if (term === undefined) return affinity;
  const neighbors = await app.pods(selectorOf(term.labelSelector));
  return neighbors.some(isPlaced) ? affinity : others;
}

function jobOf(step: JobStep, jobName: string, affinity: Affinity): Job {
  const { template, script, claims = claimsOfCronJob(template), variables = {} } = step;
  const pod = podOf(step);
  const unused = claimsOfCronJob(template).filter((claim) => !claims.includes(claim));
  const isUsed = ({ name = "" }: Pick<Volume, "name">): boolean => !unused.includes(name);
  const values = { RESTIC_PROGRESS_FPS: "0.1", ...variables };
  const spec = {
    ...pod.spec,
    affinity,
    // A backup removes its lock at SIGTERM. The shell of a restore ignores that signal.
    terminationGracePeriodSeconds: script === undefined ? 10 : 1,
    volumes: (pod.spec?.volumes ?? []).filter(isUsed),
    initContainers: (pod.spec?.initContainers ?? []).map((container) => ({
      ...container,
      volumeMounts: (container.volumeMounts ?? []).filter(isUsed),
    })),
    containers: (pod.spec?.containers ?? []).map((container) => ({
      ...container,
      ...(script !== undefined && { command: ["/bin/sh", "-c", script] }),
      volumeMounts: (container.volumeMounts ?? []).filter(isUsed),
      env: [
        ...(container.env ?? []).filter(({ name = "" }) => !(name in values)),
        ...Object.entries(values).map(([name, value]) => ({ name, value })),
      ],
    })),
  };
  const [name, uid] = [nameOf(template), uidOf(template)];
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true };
  const { writes, verifies } = step;
  const marks = writes ? { annotations: { [writesAnnotation]: writes.targets.join(" ") } } : {};
  const { activeDeadlineSeconds: _deadline, ...unlimited } = jobSpec(template);
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: jobName, ownerReferences: script === undefined ? [owner] : [], ...marks },
    spec: {
      // Kubernetes deletes the Job that has outlived its command.
      ...(script !== undefined && { ttlSecondsAfterFinished: 86_400 }),
      ...(writes || verifies ? unlimited : jobSpec(template)),
      ...(writes ? writerSpec : { backoffLimit: 0 }),
      template: { metadata: { ...pod.metadata, ...marks }, spec },
    },
  };
}

/** Why a pod has not started, as the scheduler or the kubelet reports it. */
function obstacleOf(pod: Pod | undefined): string {
  const ofKubelet = pod?.status?.containerStatuses?.[0]?.state?.waiting?.message ?? "";
  const ofScheduler = conditionOf(pod, "PodScheduled")?.message ?? "";
  return ofKubelet || ofScheduler;
}

const hasStarted = (pod: Pod | undefined): boolean =>
  ["Running", "Succeeded", "Failed"].includes(phaseOf(pod)) ||
  containerStatuses(pod).some((status: ContainerStatus) => status.state?.running !== undefined);

/** The container that has failed. Undefined selects the main one. */
function failedContainer(pod: Pod | undefined): string | undefined {
  const statuses: readonly ContainerStatus[] = containerStatuses(pod);
  return statuses.find((status) => (status.state?.terminated?.exitCode ?? 0) !== 0)?.name;
}

/** The command has lost sight of a Job, and has left it alone. */
export class JobGoesOnError extends FixableError {}

class StartError extends FixableError {}

/** Of restic, or of rclone. */
const isProgress = (line: string): boolean => /^\[[\d:]+\] |%, .*, ETA /.test(line);

/** Prints the progress in a log, ever more rarely: after three hours, every 30 minutes. */
function progressPrinter({ wait, log }: Application, { sizeBytes }: JobStep) {
  const start = wait.clock.milliseconds();
  let [due, shown] = [start, ""];
  return (lines: readonly string[]): void => {
    const [now, last] = [wait.clock.milliseconds(), lines.findLast(isProgress) ?? shown];
    if (now < due || last === shown) return;
    [due, shown] = [now + Math.min(1_800_000, 10_000 + (now - start) / 6), last];
    const progress = last.startsWith("[") && progressIn(lines.join("\n"), sizeBytes);
    log(`  ${progress ? progressText(progress) : printable(last)}`);
  };
}

/** Prints the log of a Job until its end. @returns the lines that match `results`, or the error of the step */
async function watch(
  app: Application,
  step: JobStep,
  name: string,
): Promise<readonly string[] | Error> {
  const { cluster, wait } = app;
  const isResult = (line: string): boolean => step.results?.test(line) === true;
  // A verification copies into a repository that it throws away.
  const isOfSink = (line: string): boolean =>
    step.verifies === true && /^\s*(copy started|snapshot \w+ saved)/.test(line);
  const printed = new Set([""]);
  const printProgress = progressPrinter(app, step);
  const running = new NotYet();
  const lookOnce = async () => {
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
    for (const line of [obstacleOf(pod), ...lines.filter((text) => !isProgress(text))]) {
      if (!printed.has(line) && !isResult(line) && !isOfSink(line))
        app.log(`  ${printable(plainLine(line))}`);
      printed.add(line);
    }
    if (!succeeded && !failed) printProgress(lines);
    if (succeeded) return lines.filter(isResult);
    if (failed)
      return new FixableError(`${app.name}: ${step.title} failed, see the log above`, step.fix);
    return hasStarted(pod) ? running : new NotYet(obstacleOf(pod));
  };
  const look = async () => {
    const options = { what: `the status of the Job ${name}`, seconds: blindSeconds };
    return (await wait.until(async () => ({ seen: await lookOnce() }), options)).seen;
  };
  const limit = wait.clock.milliseconds() + (step.givesUp ? startLimitSeconds * 1_000 : Infinity);
  const early = await wait.until(
    async () => {
      const seen = await look();
      if (seen === running) return undefined;
      if (!(seen instanceof NotYet) || wait.clock.milliseconds() < limit) return seen;
      return new StartError(
        `${app.name}: ${step.title} has not started after ${startLimitSeconds} s`,
        `'hybrid status' shows a node that is down; otherwise see: kubectl -n ${app.name} get events`,
      );
    },
    { what: `the pod of the Job ${name}`, seconds: Infinity },
  );
  // The log shows the progress, and the Job ends if there is none.
  return early ?? wait.until(look, { what: step.title, seconds: Infinity, isSilent: true });
}

/**
 * Two backups at once would upload the same data, so a backup waits for the Jobs of its CronJob that run. A tenant's
 * quota has room for one pod of a command, so its steps wait for a Job that writes. This deletes a Job whose pod has
 * not started: that holds back the others, and may have an outdated template.
 */
async function awaitEarlierJobs(app: Application, step: JobStep): Promise<void> {
  const hasQuota = isOfTenant(podOf(step));
  if (!step.isBackup && !hasQuota) return;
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
      await watch(app, step, name).catch((error: unknown) => {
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
async function adopts(app: Application, { writes }: JobStep, name: string): Promise<boolean> {
  await endEarlierJobs(app, (job, targets) =>
    nameOf(job) === name
      ? hasGivenUp(job) || isDeleted(job)
      : targets.some((target) => writes?.targets.includes(target)),
  );
  return (await app.cluster.find(app.path("batch", `jobs/${name}`))) !== undefined;
}

/**
 * Runs a step to its end, and prints its log meanwhile. Ctrl-C ends its pod, unless it writes. An error of the
 * connection does not.
 *
 * @returns the lines that match `results`
 * @throws JobGoesOnError
 */
export async function runStep(app: Application, step: JobStep): Promise<readonly string[]> {
  const { interruption } = app;
  interruption.throwIfAborted();
  await app.cluster.announce();
  app.log(`${step.title} …`);
  // Ctrl-C can come before the response that would have the name.
  const name = await jobNameOf(app, step);
  const isAdoptable = step.writes !== undefined || step.verifies === true;
  let isCreated = isAdoptable && (await adopts(app, step, name));
  if (isCreated) app.log(`  continuing with the Job ${name} of an earlier command`);
  else await awaitEarlierJobs(app, step);
  const job = jobOf(step, name, await affinityOf(app, step));
  const create = async (): Promise<void> => {
    if (isCreated) return;
    const created = await app.cluster.create(app.path("batch", "jobs"), job);
    isCreated = true;
    if (step.isBackup) await holdSchedule(app, step, created);
  };
  const result = await create()
    .then(() => watch(app, step, name))
    .catch(async (error: unknown) => {
      const kubectl = `kubectl -n ${app.name}`;
      const state = `The Job ${name} ${isCreated ? "goes on" : "may run"}`;
      const toContinue = `repeat the command, which continues with it. To end it: ${kubectl} delete job ${name}`;
      if (interruption.aborted) {
        if (step.writes) app.log(`${state} in the cluster. Fix: ${toContinue}`);
        else
          await app.removeJob(name).catch(() => {
            app.log(`the Job ${name} may go on. Fix: ${kubectl} delete job ${name}`);
          });
        throw error;
      }
      if (isNotFound(error) || !(isCreated || isTransient(error))) throw error;
      const fix = isAdoptable
        ? toContinue
        : `when '${kubectl} get job ${name}' shows that it has ended, repeat the command`;
      throw new JobGoesOnError(`${app.name}: ${step.title}: ${messageOf(error)}\n${state}`, fix, {
        cause: error,
      });
    });
  if (step.script !== undefined || result instanceof StartError) await app.removeJob(name);
  if (result instanceof Error) throw result;
  return result;
}
