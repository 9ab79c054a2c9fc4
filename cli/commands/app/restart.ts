import { isReady } from "../../../components/shared/kubernetes/readiness";
import { FixableError } from "../../../base/fixableError";
import { unfinishedJobError } from "../../../platform/apps/deployed/copyMark";
import { restoringAnnotation } from "../../../platform/apps/model/stopped";
import type {
  CronJob,
  DaemonSet,
  Deployment,
  Pod,
  StatefulSet,
} from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { checkedShareOf } from "../../../platform/apps/model/shareChecks";
import { UsageError } from "../../base/command/exitCodes";
import { giveConsent } from "../../stack/cluster/shareConsent";
import { printable } from "../../base/terminal/printable";
import { NotYet } from "../../base/wait";
import { Application } from "../../stack/cluster/application";
import { requireDumps } from "../../stack/cluster/lostDatabases";
import { annotationOf, isActive, nameOf } from "../../stack/cluster/objects";
import type { Invocation } from "../../stack/command";
import { entryName, stackEntries } from "../../stack/stackEntries";
import { failureOf, runsOf } from "./containerLog";
import { containersIn, containerObstacle, type PodContainer } from "./containers";
import { CopyLock } from "./copy/lock";
import {
  type DeployedApp,
  findApp,
  hasStoppedEntry,
  isScaledDown,
  pathOf,
  podSpecOf,
  podsOfApp,
  withoutPod,
} from "./deployedApp";

const restartedAt = "kubectl.kubernetes.io/restartedAt";
/** Neither the program nor Flux removes the fields of this manager, which would restart the pods again. */
const fieldManager = "hybrid-restart";

/** What a restart waits for. */
interface Replacement {
  readonly isNew: (pod: Pod) => boolean;
  /** The number of new pods. */
  readonly count: number;
}

/** Knative would keep a changed template as a new revision, so its pods are deleted. */
async function deletePods(app: DeployedApp, pods: readonly Pod[]): Promise<Replacement> {
  const old = pods.map(nameOf);
  for (const name of old) await app.cluster.remove(pathOf("v1", app.name, `pods/${name}`));
  // The application may fall asleep meanwhile.
  return { isNew: (pod) => !old.includes(nameOf(pod)), count: 0 };
}

/** A workload that a restart patches. */
interface Rollout {
  readonly path: string;
  /** The number of its pods. */
  readonly count: number;
}

/** The workloads of an application that have pods. */
async function workloadsOf({
  cluster,
  name,
  kind,
  workload,
}: DeployedApp): Promise<readonly Rollout[]> {
  const rolloutOf = (resource: string, object: KubernetesObject, count = 0): readonly Rollout[] =>
    count > 0 ? [{ path: pathOf("apps/v1", name, `${resource}/${nameOf(object)}`), count }] : [];
  if (kind !== "external")
    return rolloutOf("deployments", workload ?? {}, workload?.spec?.replicas);
  const list = (resource: string) => cluster.list(pathOf("apps/v1", name, resource));
  const [deployments, statefulSets, daemonSets]: [
    readonly Deployment[],
    readonly StatefulSet[],
    readonly DaemonSet[],
  ] = await Promise.all([list("deployments"), list("statefulsets"), list("daemonsets")]);
  return [
    ...deployments.flatMap((object) => rolloutOf("deployments", object, object.spec?.replicas)),
    ...statefulSets.flatMap((object) => rolloutOf("statefulsets", object, object.spec?.replicas)),
    ...daemonSets.flatMap((object) =>
      rolloutOf("daemonsets", object, object.status?.desiredNumberScheduled),
    ),
  ];
}

/** @throws Error if a restore or a copy has stopped the application, and has not ended */
async function refuseStartDuringJob({ cluster, name, workload }: DeployedApp): Promise<void> {
  const backup: CronJob | undefined = await cluster.find(
    pathOf("batch/v1", name, "cronjobs/backup"),
  );
  const isMarked = annotationOf(workload ?? undefined, restoringAnnotation) !== "";
  if (backup?.spec?.suspend === true || isMarked) throw unfinishedJobError(name);
}

/** @param replicas of its entry, for a Deployment that was scaled to 0 */
async function rollOut(app: DeployedApp, replicas: number): Promise<Replacement> {
  const { cluster, name } = app;
  const starts = isScaledDown(app);
  if (starts) await refuseStartDuringJob(app);
  const workloads = starts
    ? [{ path: pathOf("apps/v1", name, `deployments/${name}`), count: replicas }]
    : await workloadsOf(app);
  if (workloads.length === 0) throw new Error(withoutPod(app));
  const stamp = new Date().toISOString();
  const template = { metadata: { annotations: { [restartedAt]: stamp } } };
  for (const { path } of workloads) {
    const body = { spec: { template, ...(starts && { replicas }) } };
    await cluster.patch(path, body, { fieldManager });
  }
  return {
    isNew: (pod) => annotationOf(pod, restartedAt) === stamp,
    count: workloads.reduce((sum, { count }) => sum + count, 0),
  };
}

/** A program may crash once or twice while it waits for another one. */
const toleratedCrashes = 2;

/** What waiting does not mend. */
function faultOf(container: PodContainer): string | undefined {
  const obstacle = containerObstacle(container);
  if (/^(ImagePullBackOff|InvalidImageName|CreateContainerConfigError)/.test(obstacle))
    return obstacle;
  const last = runsOf(container).at(-1);
  const hasCrashed = (container.status?.restartCount ?? 0) >= toleratedCrashes;
  return hasCrashed && last ? failureOf(last) : undefined;
}

/** For the old pod to end, and for the images. */
const baseSeconds = 600;

/** The time that the probes of a pod give its start. */
const startSecondsOf = (pod: Pod): number =>
  (pod.spec?.containers ?? [])
    .map(({ startupProbe: probe }) => (probe?.failureThreshold ?? 0) * (probe?.periodSeconds ?? 0))
    .reduce((most, seconds) => Math.max(most, seconds), 0);

async function waitForPods(
  app: DeployedApp,
  { isNew, count }: Replacement,
  { progress, wait }: Invocation,
): Promise<void> {
  const start = wait.clock.milliseconds();
  const listing = { what: `the list of the pods of ${app.name}`, seconds: 300 };
  const look = async (): Promise<NotYet | undefined> => {
    const pods = await wait.until(() => podsOfApp(app), listing);
    const fresh = pods.filter(isNew).filter(isActive);
    const waiting = fresh.filter((pod) => !isReady(pod));
    if (waiting.length === 0 && fresh.length >= count) return undefined;
    const containers = waiting.flatMap(containersIn);
    for (const container of containers) {
      const fault = faultOf(container);
      if (fault === undefined) continue;
      throw new FixableError(
        `${app.name}: its new container ${container.name} fails: ${printable(fault)}`,
        `read its log with: hybrid app logs ${app.name}`,
      );
    }
    const state =
      fresh.length === 0
        ? "waiting for the end of the old pod"
        : (containers.map(containerObstacle).find(Boolean) ??
          `${fresh.length - waiting.length} of ${Math.max(count, fresh.length)} new pods are ready`);
    progress.status(printable(state));
    const stated = (app.workload?.spec?.progressDeadlineSeconds ?? 0) - baseSeconds;
    const limit =
      baseSeconds + Math.max(1, count) * Math.max(0, stated, ...pods.map(startSecondsOf));
    if (wait.clock.milliseconds() - start <= 1_000 * limit) return new NotYet();
    throw new FixableError(
      `${app.name}: is not ready after ${limit} s: ${printable(state)}`,
      "'hybrid status' names the cause",
    );
  };
  await wait.until(look, { what: "the new pods", seconds: Infinity, isSilent: true });
}

/** @throws UsageError unless it has a writable share */
async function acceptEmptyShares({ cluster, name, workload }: DeployedApp): Promise<void> {
  const claims = (podSpecOf(workload).initContainers ?? []).flatMap(
    (step) => checkedShareOf(step.name) ?? [],
  );
  if (claims.length === 0)
    throw new UsageError(`--empty-share: ${name} mounts no writable share`, "omit it");
  await giveConsent(
    cluster,
    name,
    claims.map((claim) => [claim, "empty"]),
  );
}

/** Replaces the pods of an application, and waits for the new ones. */
export async function run(
  invocation: Invocation<{ readonly emptyShare?: boolean }>,
): Promise<number> {
  const { directory, stack, progress, interruption } = invocation;
  const found = await findApp(invocation);
  const { name, kind } = found;
  const lock = new CopyLock(new Application(invocation, name, progress.say));
  const copy = await lock.endEarlier(() => false, true);
  if (copy) progress.say(`${name}: its copy is ended, and has changed no file`);
  if (copy && (kind === "job" || hasStoppedEntry(found))) return 0;
  const app = copy ? await findApp(invocation) : found;
  if (invocation.options.emptyShare) {
    await acceptEmptyShares(app);
    progress.say(`${name} may start without its shared files, for an hour. Their backups stay`);
    if (kind === "job" || hasStoppedEntry(app)) return 0;
  }
  if (hasStoppedEntry(app)) throw new Error(withoutPod(app));
  if (kind === "job") throw new Error(`${withoutPod(app)}. Each run starts anew`);
  const awake = kind === "knative" ? (await podsOfApp(app)).filter(isActive) : undefined;
  if (awake?.length === 0) {
    progress.say(`${name} sleeps. The next request starts a new pod.`);
    return 0;
  }
  await requireDumps(invocation, { apps: [name] }, "the restart");
  const entry = stackEntries(directory, "apps", stack || undefined).find(
    (candidate) => entryName(candidate) === name,
  );
  const replicas = Number(entry?.["replicas"]) || 1;
  const replacement = await (awake ? deletePods(app, awake) : rollOut(app, replicas));
  await progress
    .phase(`restarting ${name}`, () => waitForPods(app, replacement, invocation))
    .catch((error: unknown) => {
      throw interruption.aborted ? new Error(`interrupted; the restart of ${name} goes on`) : error;
    });
  progress.say(`${name} is restarted`);
  return 0;
}
