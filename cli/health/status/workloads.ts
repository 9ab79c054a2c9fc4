import { isReady } from "../../../components/shared/kubernetes/readiness";
import type {
  DaemonSet,
  Deployment,
  Pod,
  PodTemplate,
  StatefulSet,
} from "../../../base/kubernetes/kinds/builtIn";
import type { PostgresCluster } from "../../../base/kubernetes/kinds/cloudNativePg";
import { uniqueBy } from "../../../base/uniqueBy";
import { databaseLabel } from "../../../platform/backups/model/claimBackups";
import { sum } from "../../../base/sum";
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
import { databaseRefusal } from "./allowances";
import { daySeconds, lastWarning, limited, type StatusContext } from "./context";
import { type Cause, describePod, firstCause, isOnLostNode } from "./placementCause";
import { manyRestarts, recentRestart, restartsOf } from "./containerCause";
import { podCause } from "./podCause";
import { settlingSeconds, startingCause } from "./starting";
import { type Problem, type ServiceStatus, type State, worstOf } from "./report";
import type { Snapshot } from "./snapshot";

/** `Cluster` is one of PostgreSQL, and `Pod` a static pod. */
type WorkloadObject =
  | { readonly kind: "Deployment"; readonly object: Deployment }
  | { readonly kind: "StatefulSet"; readonly object: StatefulSet }
  | { readonly kind: "DaemonSet"; readonly object: DaemonSet }
  | { readonly kind: "Cluster"; readonly object: PostgresCluster }
  | { readonly kind: "Pod"; readonly object: Pod };

/** Something that keeps pods running. */
export type Workload = WorkloadObject & {
  readonly name: string;
  readonly namespace: string;
  readonly wanted: number;
  /** Without those that have ended. */
  readonly pods: readonly Pod[];
};

/** A Deployment, a StatefulSet or a DaemonSet. */
export type TemplatedWorkload = Exclude<Workload, { readonly kind: "Cluster" | "Pod" }>;

export const hasTemplate = (workload: Workload): workload is TemplatedWorkload =>
  workload.kind !== "Cluster" && workload.kind !== "Pod";

export const templateOf = (workload: Workload): PodTemplate | undefined =>
  hasTemplate(workload) ? workload.object.spec?.template : undefined;

/** The nodes on which a DaemonSet should have a pod, and has none. */
const unscheduledCount = ({ status }: DaemonSet): number =>
  Math.max(0, (status?.desiredNumberScheduled ?? 0) - (status?.currentNumberScheduled ?? 0));

export function workloadsIn(cluster: Snapshot, namespace: string): readonly Workload[] {
  const pods = cluster.in(namespace, "pods").filter((pod) => !isOfJob(pod) && !hasEnded(pod));
  const isLost = (pod: Pod): boolean => isOnLostNode(cluster, pod);
  const selected = ({ spec }: Deployment | StatefulSet | DaemonSet): readonly Pod[] =>
    pods.filter((pod) => selects(spec?.selector, pod));
  const workload = (
    typed: WorkloadObject,
    wanted: number | undefined,
    own: readonly Pod[],
  ): Workload => ({
    ...typed,
    name: nameOf(typed.object),
    namespace,
    wanted: wanted ?? 0,
    pods: own,
  });

  const deployments = cluster
    .in(namespace, "deployments")
    .map((object) =>
      workload({ kind: "Deployment", object }, object.spec?.replicas, selected(object)),
    );
  const statefulSets = cluster
    .in(namespace, "statefulSets")
    .filter((object) => controllerOf(object)?.kind !== "Cluster")
    .map((object) =>
      workload({ kind: "StatefulSet", object }, object.spec?.replicas, selected(object)),
    );
  const daemonSets = cluster.in(namespace, "daemonSets").map((object) => {
    // The pod of a node fails with it, and the node is reported.
    const own = selected(object).filter((pod) => !isLost(pod));
    return workload({ kind: "DaemonSet", object }, own.length + unscheduledCount(object), own);
  });
  const staticPods = pods
    .filter((pod) => controllerOf(pod)?.kind === "Node" && !isLost(pod))
    .map((pod) => workload({ kind: "Pod", object: pod }, 1, [pod]));
  const databases = cluster.in(namespace, "databases").map((object) => {
    const own = pods.filter((pod) => labelOf(pod, databaseLabel) === nameOf(object));
    return workload({ kind: "Cluster", object }, object.spec?.instances, own);
  });
  return [...deployments, ...statefulSets, ...daemonSets, ...staticPods, ...databases];
}

/** By namespace. */
export const workloadsOf = (cluster: Snapshot): ReadonlyMap<string, readonly Workload[]> =>
  new Map(cluster.lists.namespaces.map(nameOf).map((name) => [name, workloadsIn(cluster, name)]));

export const servingPods = (cluster: Snapshot, { pods }: Workload): readonly Pod[] =>
  pods.filter((pod) => isReady(pod) && isActive(pod) && !isOnLostNode(cluster, pod));

/** The image of the container with this name, or else of the first one. */
export function imageIn(pod: Pod | PodTemplate | undefined, container = ""): string {
  const all = pod?.spec?.containers ?? [];
  return (all.find(({ name }) => name === container) ?? all[0])?.image ?? "";
}

/** The image that serves. During a failed update, that is the former one. */
export function imageOf(cluster: Snapshot, workload: Workload, container = workload.name): string {
  const [serving] = servingPods(cluster, workload);
  return imageIn(serving ?? templateOf(workload) ?? workload.pods[0], container);
}

const endingSeconds = 300;

/** Whether a workload was changed a moment ago, and its controller has not seen the change. */
function hasUnseenChange(cluster: Snapshot, { kind, object }: Workload): boolean {
  if (kind === "Cluster") return false;
  const isSeen = (object.status?.observedGeneration ?? 0) === (object.metadata?.generation ?? 0);
  const writes = object.metadata?.managedFields ?? [];
  return !isSeen && writes.some(({ time }) => cluster.secondsSince(time) < endingSeconds);
}

/** Why a workload has fewer pods than it wants. */
function shortageCause(context: StatusContext, workload: Workload): Cause {
  const { cluster } = context;
  const { kind, name, namespace, object, pods } = workload;
  const type = kind === "Cluster" ? "clusters.postgresql.cnpg.io" : kind.toLowerCase();
  const next = `kubectl -n ${namespace} describe ${type} ${name}`;
  const refusal =
    conditionOf(object, "ReplicaFailure") ?? lastWarning(cluster, object, ["FailedCreate"]);
  if (refusal !== undefined) {
    return { kind: "refused", cause: "Kubernetes refuses its pods", detail: refusal.message, next };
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
      !isActive(pod) && cluster.secondsSince(pod.metadata?.deletionTimestamp) > endingSeconds,
  );
  if (stuck)
    return {
      kind: "node",
      cause: `its old pod does not end on ${nodeNameOf(stuck)}`,
      next: describePod(stuck),
    };
  const isChanging = age < settlingSeconds || hasUnseenChange(cluster, workload);
  if (ofJob || isChanging || !pods.every(isActive))
    return startingCause("its pod is being created or replaced");
  const ofAllowance = workload.kind === "Cluster" && databaseRefusal(context, workload.object);
  if (ofAllowance) return ofAllowance;
  const hasPhase = workload.kind === "Cluster" || workload.kind === "Pod";
  const detail = hasPhase ? phaseOf(workload.object) : "";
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
    const since = own?.status === "False" ? own.lastTransitionTime : undefined;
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
  const problems = uniqueBy(all, ({ state, cause }) => `${state} ${cause}`);
  const wantedPods = sum(workloads.map(({ wanted }) => wanted));
  return {
    readyPods: sum(
      workloads.map((workload) =>
        Math.min(workload.wanted, servingPods(context.cluster, workload).length),
      ),
    ),
    wantedPods,
    state: worstOf([...problems.map(({ state }) => state), wantedPods > 0 ? "ready" : atRest]),
    problems,
  };
}
