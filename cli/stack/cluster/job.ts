import { randomBytes } from "node:crypto";
import { isNotFound } from "../../../components/kubernetes/connection";
import { containerStatuses } from "../../../components/kubernetes/imagePulls";
import { backupDeadlineSeconds } from "../../../config/backups/schedule";
import {
  type Json,
  type JsonObject,
  numberAt,
  objectAt,
  objectsAt,
  templateText,
  textAt,
  valueAt,
} from "../../../config/json";
import { messageOf } from "../../../config/messageOf";
import { printable } from "../../base/terminal/printable";
import { isTransient, NotYet } from "../../base/wait";
import type { Application } from "./application";
import { conditionOf, controllerOf, isActive, nameOf, nodeNameOf } from "./objects";

/** One run of restic in the cluster. */
export interface JobStep {
  /** Such as `reading the backups`. */
  readonly title: string;
  readonly fix: string;
  /** The CronJob whose pod it uses. */
  readonly template: Json;
  /** Default: that of the template. The Job then stays in the history of the CronJob. */
  readonly script?: string;
  /** Claims to mount. Default: all. */
  readonly claims?: readonly string[];
  readonly variables?: Readonly<Record<string, string>>;
  /** Lines of the log that are results for the caller, and are not printed. */
  readonly results?: RegExp;
  /** It fails if its pod has not started after five minutes. By default it waits. */
  readonly givesUp?: true;
}

const startLimitSeconds = 300;
/** How long the looks at a Job may fail. */
const blindSeconds = 300;

const jobSpec = (template: Json) => objectAt(template, "spec", "jobTemplate", "spec");

export const claimsOfCronJob = (template: Json): readonly string[] =>
  objectsAt(jobSpec(template), "template", "spec", "volumes")
    .filter((volume) => "persistentVolumeClaim" in volume)
    .map((volume) => textAt(volume, "name"));

/** A backup runs beside the pod that mounts the volumes. Without that pod, such a rule matches no node. */
async function affinityOf(app: Application, { template }: JobStep): Promise<JsonObject> {
  const affinity = objectAt(jobSpec(template), "template", "spec", "affinity");
  const { podAffinity, ...others } = affinity;
  const [term] = objectsAt(podAffinity, "requiredDuringSchedulingIgnoredDuringExecution");
  if (term === undefined) return affinity;
  const selector = Object.entries(objectAt(term, "labelSelector", "matchLabels"))
    .map(([key, value]) => `${key}=${templateText(value)}`)
    .join(",");
  const isPlaced = (pod: Json): boolean => isActive(pod) && nodeNameOf(pod) !== "";
  return (await app.pods(selector)).some(isPlaced) ? affinity : others;
}

function jobOf(step: JobStep, jobName: string, affinity: JsonObject): Json {
  const { template, script, claims = claimsOfCronJob(template), variables = {} } = step;
  const pod = objectAt(jobSpec(template), "template");
  const unused = claimsOfCronJob(template).filter((claim) => !claims.includes(claim));
  const isUsed = (volume: Json): boolean => !unused.includes(textAt(volume, "name"));
  const values = { RESTIC_PROGRESS_FPS: "0.1", ...variables };
  const spec = {
    ...objectAt(pod, "spec"),
    affinity,
    // A backup removes its lock at SIGTERM. The shell of a restore ignores that signal.
    terminationGracePeriodSeconds: script === undefined ? 10 : 1,
    volumes: objectsAt(pod, "spec", "volumes").filter(isUsed),
    initContainers: objectsAt(pod, "spec", "initContainers").map((container) => ({
      ...container,
      volumeMounts: objectsAt(container, "volumeMounts").filter(isUsed),
    })),
    containers: objectsAt(pod, "spec", "containers").map((container) => ({
      ...container,
      ...(script !== undefined && { command: ["/bin/sh", "-c", script] }),
      volumeMounts: objectsAt(container, "volumeMounts").filter(isUsed),
      env: [
        ...objectsAt(container, "env").filter((one) => !(textAt(one, "name") in values)),
        ...Object.entries(values).map(([name, value]) => ({ name, value })),
      ],
    })),
  };
  const [name, uid] = [textAt(template, "metadata", "name"), textAt(template, "metadata", "uid")];
  const owner = { apiVersion: "batch/v1", kind: "CronJob", name, uid, controller: true };
  return {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: { name: jobName, ownerReferences: script === undefined ? [owner] : [] },
    spec: {
      // Kubernetes deletes the Job that has outlived its command.
      ...(script !== undefined && { ttlSecondsAfterFinished: 86_400 }),
      ...jobSpec(template),
      backoffLimit: 0,
      template: { ...pod, spec },
    },
  };
}

/** Why a pod has not started, as the scheduler or the kubelet reports it. */
const obstacleOf = (pod: Json | undefined): string =>
  textAt(objectsAt(pod, "status", "containerStatuses")[0], "state", "waiting", "message") ||
  textAt(conditionOf(pod, "PodScheduled"), "message");

const hasStarted = (pod: Json | undefined): boolean =>
  ["Running", "Succeeded", "Failed"].includes(textAt(pod, "status", "phase")) ||
  containerStatuses(pod).some((status) => valueAt(status, "state", "running") !== undefined);

/** The container that has failed. Undefined selects the main one. */
const failedContainer = (pod: Json | undefined): string | undefined =>
  textAt(
    containerStatuses(pod).find(
      (status) => numberAt(status, "state", "terminated", "exitCode") !== 0,
    ),
    "name",
  ) || undefined;

/** The command has lost sight of a Job, and has left it alone. */
export class JobGoesOnError extends Error {}

class StartError extends Error {}

/** Prints the log of a Job until its end. @returns the lines that match `results`, or the error of the step */
async function watch(
  app: Application,
  step: JobStep,
  name: string,
): Promise<readonly string[] | Error> {
  const { cluster, wait } = app;
  const isResult = (line: string): boolean => step.results?.test(line) === true;
  const printed = new Set([""]);
  const running = new NotYet();
  const lookOnce = async () => {
    const job = await cluster.ask({ method: "GET", path: app.path("batch", `jobs/${name}`) });
    const [succeeded, failed] = ["succeeded", "failed"].map((key) => numberAt(job, "status", key));
    const [pod] = await app.pods(`batch.kubernetes.io/job-name=${name}`);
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
    for (const line of [obstacleOf(pod), ...lines]) {
      if (!printed.has(line) && !isResult(line)) app.log(`  ${printable(line)}`);
      printed.add(line);
    }
    if (succeeded) return lines.filter(isResult);
    if (failed)
      return new Error(`${app.name}: ${step.title} failed, see the log above. Fix: ${step.fix}`);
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
        `${app.name}: ${step.title} has not started after ${startLimitSeconds} s. Fix: 'hybrid status' shows a node that is down; otherwise see: kubectl -n ${app.name} get events`,
      );
    },
    { what: `the pod of the Job ${name}`, seconds: Infinity },
  );
  // The log shows the progress, and the Job has a deadline.
  return early ?? wait.until(look, { what: step.title, seconds: Infinity, isSilent: true });
}

/**
 * Two backups at once would upload the same data, so this waits for the Jobs of the CronJob that run. It deletes one
 * whose pod has not started: that holds back the schedule, and may have an outdated template.
 */
async function awaitEarlierJobs(app: Application, step: JobStep): Promise<void> {
  for (const job of await app.cluster.list(app.path("batch", "jobs"))) {
    if (textAt(controllerOf(job), "name") !== nameOf(step.template)) continue;
    const name = nameOf(job);
    const pod =
      numberAt(job, "status", "active") > 0 &&
      (await app.pods(`batch.kubernetes.io/job-name=${name}`)).find(isActive);
    if (!pod) continue;
    if (!hasStarted(pod)) {
      await app.cluster.remove(app.path("batch", `jobs/${name}`), {
        propagationPolicy: "Background",
      });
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
async function holdSchedule(app: Application, { template }: JobStep, job: Json): Promise<void> {
  const active = {
    apiVersion: "batch/v1",
    kind: "Job",
    namespace: app.name,
    name: nameOf(job),
    uid: textAt(job, "metadata", "uid"),
  };
  const path = app.path("batch", `cronjobs/${nameOf(template)}/status`);
  await app.cluster.patch(path, { status: { active: [active] } }).catch(() => undefined);
}

/**
 * Runs a step to its end, and prints its log meanwhile. Ctrl-C ends its pod, and an error of the connection does not.
 *
 * @returns the lines that match `results`
 * @throws JobGoesOnError
 */
export async function runStep(app: Application, step: JobStep): Promise<readonly string[]> {
  const { interruption } = app;
  interruption.throwIfAborted();
  await app.cluster.announce();
  app.log(`${step.title} …`);
  const isLong =
    step.script === undefined &&
    numberAt(jobSpec(step.template), "activeDeadlineSeconds") === backupDeadlineSeconds;
  if (isLong) await awaitEarlierJobs(app, step);
  // Ctrl-C can come before the response that would have the name.
  const name = `${nameOf(step.template)}-${randomBytes(4).toString("hex")}`;
  const job = jobOf(step, name, await affinityOf(app, step));
  const path = app.path("batch", `jobs/${name}`);
  const deleteJob = (): Promise<void> =>
    app.cluster.remove(path, { propagationPolicy: "Background" });
  let isCreated = false;
  const result = await app.cluster
    .create(app.path("batch", "jobs"), job)
    .then(async (created) => {
      isCreated = true;
      if (isLong) await holdSchedule(app, step, created);
      return watch(app, step, name);
    })
    .catch(async (error: unknown) => {
      const kubectl = `kubectl -n ${app.name}`;
      if (interruption.aborted) {
        await deleteJob().catch(() => {
          app.log(`the Job ${name} may go on. Fix: ${kubectl} delete job ${name}`);
        });
        throw error;
      }
      if (isNotFound(error) || !(isCreated || isTransient(error))) throw error;
      throw new JobGoesOnError(
        `${app.name}: ${step.title}: ${messageOf(error)}\nThe Job ${name} ${isCreated ? "goes on" : "may run"}. Fix: when '${kubectl} get job ${name}' shows that it has ended, repeat the command`,
        { cause: error },
      );
    });
  if (step.script !== undefined || result instanceof StartError) await deleteJob();
  if (result instanceof Error) throw result;
  return result;
}
