import { setTimeout as sleep } from "node:timers/promises";
import { fieldManager } from "../../../config/fieldManager";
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
import { isActive, nodeNameOf } from "./objects";
import { printable } from "../../base/terminal/printable";
import { type Application, pollMilliseconds } from "./application";

/** One run of restic in the cluster. */
export interface Step {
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

const jobSpec = (template: Json) => objectAt(template, "spec", "jobTemplate", "spec");

export const claimsOf = (template: Json): readonly string[] =>
  objectsAt(jobSpec(template), "template", "spec", "volumes")
    .filter((volume) => "persistentVolumeClaim" in volume)
    .map((volume) => textAt(volume, "name"));

/** A backup runs beside the pod that mounts the volumes. Without that pod, such a rule matches no node. */
async function affinityOf(app: Application, { template }: Step): Promise<JsonObject> {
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

function jobOf(step: Step, affinity: JsonObject): Json {
  const { template, script, claims = claimsOf(template), variables = {} } = step;
  const pod = objectAt(jobSpec(template), "template");
  const unused = claimsOf(template).filter((claim) => !claims.includes(claim));
  const isUsed = (volume: Json): boolean => !unused.includes(textAt(volume, "name"));
  const values = { ...variables, RESTIC_PROGRESS_FPS: "0.1" };
  const spec = {
    ...objectAt(pod, "spec"),
    affinity,
    // The shell ignores SIGTERM.
    terminationGracePeriodSeconds: 1,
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
    metadata: { generateName: `${name}-`, ownerReferences: script === undefined ? [owner] : [] },
    spec: { ...jobSpec(template), backoffLimit: 0, template: { ...pod, spec } },
  };
}

/** Why a pod has not started, as the scheduler or the kubelet reports it. */
const obstacleOf = (pod: Json | undefined): string =>
  textAt(objectsAt(pod, "status", "containerStatuses")[0], "state", "waiting", "message") ||
  textAt(
    objectsAt(pod, "status", "conditions").find(({ type }) => type === "PodScheduled"),
    "message",
  );

const statusesOf = (pod: Json | undefined): readonly JsonObject[] =>
  ["initContainerStatuses", "containerStatuses"].flatMap((key) => objectsAt(pod, "status", key));

const hasStarted = (pod: Json | undefined): boolean =>
  textAt(pod, "status", "phase") === "Running" ||
  statusesOf(pod).some((status) => valueAt(status, "state", "running") !== undefined);

/** The container that has failed. Undefined selects the main one. */
const failedContainer = (pod: Json | undefined): string | undefined =>
  textAt(
    statusesOf(pod).find((status) => numberAt(status, "state", "terminated", "exitCode") !== 0),
    "name",
  ) || undefined;

/**
 * Runs a step to its end, and prints its log meanwhile. Ctrl-C ends its pod.
 *
 * @returns the lines that match `results`
 */
export async function runStep(app: Application, step: Step): Promise<readonly string[]> {
  const { connection, interruption } = app;
  interruption.throwIfAborted();
  app.log(`${step.title} …`);
  const jobs = app.path("batch", "jobs");
  const job = await connection.ask({
    method: "POST",
    path: jobs,
    query: { fieldManager },
    body: jobOf(step, await affinityOf(app, step)),
  });
  const name = textAt(job, "metadata", "name");
  const path = `${jobs}/${name}`;
  const isResult = (line: string): boolean => step.results?.test(line) === true;
  const printed = new Set([""]);
  let deadline = step.givesUp ? Date.now() + startLimitSeconds * 1_000 : Infinity;
  let hasEnded = false;
  try {
    for (;;) {
      await sleep(pollMilliseconds, undefined, { signal: interruption });
      const status = objectAt(await connection.ask({ method: "GET", path }), "status");
      const hasSucceeded = numberAt(status, "succeeded") > 0;
      const [pod] = await app.pods(`batch.kubernetes.io/job-name=${name}`);
      const logPath = app.path("core", `pods/${textAt(pod, "metadata", "name")}/log`);
      const log = await connection
        .askText({ method: "GET", path: logPath, query: { container: failedContainer(pod) } })
        .catch((error: unknown) => {
          if (hasSucceeded && step.results !== undefined) throw error;
          return "";
        });
      const lines = log.split("\n").slice(0, -1);
      for (const line of [obstacleOf(pod), ...lines]) {
        if (!printed.has(line) && !isResult(line)) app.log(`  ${printable(line)}`);
        printed.add(line);
      }
      hasEnded = hasSucceeded || numberAt(status, "failed") > 0;
      if (hasSucceeded) return lines.filter(isResult);
      if (hasEnded) {
        throw new Error(`${app.name}: ${step.title} failed, see the log above. Fix: ${step.fix}`);
      }
      if (hasStarted(pod)) deadline = Infinity;
      if (Date.now() > deadline) {
        throw new Error(
          `${app.name}: ${step.title} has not started after ${startLimitSeconds} s. Fix: 'hybrid status' shows a node that is down; otherwise see: kubectl -n ${app.name} get events`,
        );
      }
    }
  } finally {
    if (step.script !== undefined || !hasEnded) {
      await connection.ask({ method: "DELETE", path, body: { propagationPolicy: "Background" } });
    }
  }
}
