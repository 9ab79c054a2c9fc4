import { containersOf } from "../../../components/kubernetes/imagePulls";
import { isReady } from "../../../components/kubernetes/readiness";
import { databaseLabel } from "../../../config/model/cluster/claimBackups";
import { type Json, numberAt, objectsAt, textAt, valueAt } from "../../../config/base/json";
import { sum } from "../../../config/base/sum";
import {
  conditionOf,
  controllerOf,
  createdAt,
  hasEnded,
  isActive,
  isOfJob,
  labelOf,
  nameOf,
  nodeNameOf,
  phaseOf,
} from "../../stack/cluster/objects";
import { selects } from "../pods/podFit";
import { daySeconds, lastWarning, limited, type StatusContext } from "./context";
import { type Cause, describePod, firstCause, isOnLostNode } from "./placementCause";
import {
  manyRestarts,
  podCause,
  recentRestart,
  restartsOf,
  settlingSeconds,
  startingCause,
} from "./podCause";
import { type Problem, type ServiceStatus, type State, worstOf } from "./report";
import type { Snapshot } from "./snapshot";

/** Something that keeps pods running. */
export interface Workload {
  /** `Cluster` is one of PostgreSQL, and `Pod` a static pod. */
  readonly kind: "Deployment" | "StatefulSet" | "DaemonSet" | "Cluster" | "Pod";
  readonly name: string;
  readonly namespace: string;
  readonly object: Json;
  readonly wanted: number;
  /** Without those that have ended. */
  readonly pods: readonly Json[];
}

export function workloadsIn(cluster: Snapshot, namespace: string): readonly Workload[] {
  const pods = cluster.in(namespace, "pods").filter((pod) => !isOfJob(pod) && !hasEnded(pod));
  const isLost = (pod: Json): boolean => isOnLostNode(cluster, pod);
  const selected = (object: Json): readonly Json[] =>
    pods.filter((pod) => selects(valueAt(object, "spec", "selector"), pod));
  const workload = (
    kind: Workload["kind"],
    object: Json,
    wanted: number,
    own: readonly Json[],
  ) => ({ kind, name: nameOf(object), namespace, object, wanted, pods: own });
  const replicated = (kind: Workload["kind"], object: Json): Workload =>
    workload(kind, object, numberAt(object, "spec", "replicas"), selected(object));
  return [
    ...cluster.in(namespace, "deployments").map((one) => replicated("Deployment", one)),
    ...cluster
      .in(namespace, "statefulSets")
      .filter((one) => textAt(controllerOf(one), "kind") !== "Cluster")
      .map((one) => replicated("StatefulSet", one)),
    // The pod of a node fails with it, and the node is reported.
    ...cluster.in(namespace, "daemonSets").map((one) => {
      const own = selected(one).filter((pod) => !isLost(pod));
      const lacking =
        numberAt(one, "status", "desiredNumberScheduled") -
        numberAt(one, "status", "currentNumberScheduled");
      return workload("DaemonSet", one, own.length + Math.max(0, lacking), own);
    }),
    ...pods
      .filter((pod) => textAt(controllerOf(pod), "kind") === "Node" && !isLost(pod))
      .map((pod) => workload("Pod", pod, 1, [pod])),
    ...cluster.in(namespace, "databases").map((one) => {
      const own = pods.filter((pod) => labelOf(pod, databaseLabel) === nameOf(one));
      return workload("Cluster", one, numberAt(one, "spec", "instances"), own);
    }),
  ];
}

/** By namespace. */
export const workloadsOf = (cluster: Snapshot): ReadonlyMap<string, readonly Workload[]> =>
  new Map(cluster.lists.namespaces.map(nameOf).map((name) => [name, workloadsIn(cluster, name)]));

export const servingPods = (cluster: Snapshot, { pods }: Workload): readonly Json[] =>
  pods.filter((pod) => isReady(pod) && isActive(pod) && !isOnLostNode(cluster, pod));

/** The image of the container with this name, or else of the first one. */
export function imageIn(podSpec: Json | undefined, container = ""): string {
  const all = containersOf({ containers: valueAt(podSpec, "containers") ?? [] });
  return textAt(all.find(({ name }) => name === container) ?? all[0], "image");
}

/** The image that serves. During a failed update, that is the former one. */
export function imageOf(cluster: Snapshot, workload: Workload, container = workload.name): string {
  const [pod = valueAt(workload.object, "spec", "template") ?? workload.pods[0]] = servingPods(
    cluster,
    workload,
  );
  return imageIn(valueAt(pod, "spec"), container);
}

const endingSeconds = 300;

/** Why a workload has fewer pods than it wants. */
function shortageCause(context: StatusContext, workload: Workload): Cause {
  const { cluster } = context;
  const { kind, name, namespace, object, pods } = workload;
  const type = kind === "Cluster" ? "clusters.postgresql.cnpg.io" : kind.toLowerCase();
  const next = `kubectl -n ${namespace} describe ${type} ${name}`;
  const refusal =
    conditionOf(object, "ReplicaFailure") ?? lastWarning(cluster, object, ["FailedCreate"]);
  if (refusal !== undefined) {
    const detail = textAt(refusal, "message");
    return { kind: "refused", cause: "Kubernetes refuses its pods", detail, next };
  }
  const age = cluster.secondsSince(createdAt(object));
  // The operator of a database runs a Job before it creates a pod.
  const ofJob = cluster
    .in(namespace, "pods")
    .filter((pod) => kind === "Cluster" && isOfJob(pod) && isActive(pod))
    .find((pod) => labelOf(pod, databaseLabel) === name);
  const ofItsJob = ofJob && podCause(context, ofJob);
  if (ofItsJob && ofItsJob.kind !== "starting") return ofItsJob;
  // The timestamp is the end of its grace period.
  const stuck = pods.find(
    (pod) =>
      !isActive(pod) &&
      cluster.secondsSince(textAt(pod, "metadata", "deletionTimestamp")) > endingSeconds,
  );
  if (stuck)
    return {
      kind: "node",
      cause: `its old pod does not end on ${nodeNameOf(stuck)}`,
      next: describePod(stuck),
    };
  const isSeen =
    kind === "Cluster" ||
    numberAt(object, "status", "observedGeneration") === numberAt(object, "metadata", "generation");
  const isChanging =
    !isSeen &&
    objectsAt(object, "metadata", "managedFields").some(
      (one) => cluster.secondsSince(textAt(one, "time")) < endingSeconds,
    );
  if (ofJob || isChanging || age < settlingSeconds || !pods.every(isActive))
    return startingCause("its pod is being created or replaced");
  const detail = phaseOf(object);
  return { kind: "unready", cause: `${kind} ${name} lacks a pod`, detail, next };
}

function workloadProblem(context: StatusContext, workload: Workload): Problem | undefined {
  const { cluster } = context;
  const { pods, wanted, namespace } = workload;
  const serving = servingPods(cluster, workload);
  const isShort = serving.length < wanted;
  // A pod on a lost node stays until the node returns. The pod that replaces it knows more.
  const [lost, others] = [true, false].map((isLost) =>
    pods
      .filter((pod) => isOnLostNode(cluster, pod) === isLost)
      .flatMap((pod) => podCause(context, pod) ?? []),
  );
  const cause =
    firstCause(others ?? []) ??
    (isShort ? (lost?.[0] ?? shortageCause(context, workload)) : undefined);
  if (cause !== undefined) {
    const failed = serving.length === 0 ? "down" : "degraded";
    if (cause.kind !== "starting") return { ...cause, namespace, state: failed };
    // Each new pod is young, so only the workload shows that none of them has become ready.
    const own = conditionOf(workload.object, workload.kind === "Cluster" ? "Ready" : "Available");
    const since = textAt(own, "status") === "False" ? textAt(own, "lastTransitionTime") : "";
    return limited(cluster, { ...cause, namespace, state: "starting" }, since, failed, daySeconds);
  }
  return serving.flatMap((pod): readonly Problem[] => {
    const restart = recentRestart(context, pod);
    if (restart === undefined) return [];
    const count = restartsOf(pod);
    const again = { ...restart, namespace, cause: `${restart.cause}. It runs again` };
    if (count < manyRestarts) return [{ ...again, state: "starting" }];
    const text = `${again.cause}, after ${count} restarts`;
    return [{ ...again, cause: text, state: "degraded", isOverdue: true }];
  })[0];
}

export const workloadProblems = (context: StatusContext, workload: Workload): readonly Problem[] =>
  [workloadProblem(context, workload) ?? []].flat();

export type Health = Pick<ServiceStatus, "readyPods" | "wantedPods" | "state" | "problems">;

/**
 * The state of workloads that form one service.
 *
 * @param more its other problems
 * @param atRest its state if it wants no pod
 * @param problemsOf judges one of the workloads
 */
export function healthOf(
  context: StatusContext,
  workloads: readonly Workload[],
  more: readonly Problem[] = [],
  atRest: State = "ready",
  problemsOf = (workload: Workload): readonly Problem[] => workloadProblems(context, workload),
): Health {
  const all = [...workloads.flatMap(problemsOf), ...more];
  const problems = [...new Map(all.map((one) => [`${one.state} ${one.cause}`, one])).values()];
  const wantedPods = sum(workloads.map(({ wanted }) => wanted));
  return {
    readyPods: sum(
      workloads.map((one) => Math.min(one.wanted, servingPods(context.cluster, one).length)),
    ),
    wantedPods,
    state: worstOf([...problems.map(({ state }) => state), wantedPods > 0 ? "ready" : atRest]),
    problems,
  };
}
