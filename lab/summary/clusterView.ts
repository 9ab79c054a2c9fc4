import { objectsAt, textAt, valueAt } from "../../base/json";
import { siteLabelKey } from "../../config/names/siteLabel";
import type { ApiReader } from "../kubernetes/apiClient";
import { type ApiObject, conditionsOf, isReady } from "../kubernetes/apiObject";
import { notSimulatedLabel } from "../kubernetes/chart";
import { type NodeMemory, nodeMemory } from "./nodeMemory";

export interface NodeView {
  readonly name: string;
  readonly site: string;
  readonly role: "control plane" | "worker";
  /** The external address of the node if it has one. */
  readonly address: string;
  readonly isReady: boolean;
  readonly memory: NodeMemory;
}

export interface WorkloadView {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  /** Whether a model replaces its chart. */
  readonly isModelled: boolean;
  /** The node of each ready pod. */
  readonly readyOn: readonly string[];
  readonly podCount: number;
  readonly wantedCount: number;
  /** Why the scheduler finds no node for its pods. */
  readonly waitsFor: readonly string[];
}

/** A Helm release whose chart could not be rendered. */
export interface NotSimulated {
  readonly namespace: string;
  readonly chart: string;
  readonly reason: string;
}

export interface ClusterView {
  readonly nodes: readonly NodeView[];
  readonly workloads: readonly WorkloadView[];
  readonly notSimulated: readonly NotSimulated[];
}

function nodeView(node: ApiObject, pods: readonly ApiObject[]): NodeView {
  const addressOf = (type: string): string =>
    textAt(
      objectsAt(node, "status", "addresses").find((address) => address["type"] === type),
      "address",
    );
  const labels = valueAt(node, "metadata", "labels");
  const isControlPlane = valueAt(labels, "node-role.kubernetes.io/control-plane") !== undefined;
  return {
    name: node.metadata.name,
    site: textAt(labels, siteLabelKey),
    role: isControlPlane ? "control plane" : "worker",
    address: addressOf("ExternalIP") || addressOf("InternalIP"),
    isReady: isReady(node),
    memory: nodeMemory(node, pods),
  };
}

/** A ReplicaSet has the name of its Deployment and a hash. */
function isOwnedBy(pod: ApiObject, { kind, metadata }: ApiObject): boolean {
  const [owner] = objectsAt(pod, "metadata", "ownerReferences");
  const name = textAt(owner, "name");
  return (
    pod.metadata["namespace"] === metadata["namespace"] &&
    (kind === "Deployment"
      ? owner?.["kind"] === "ReplicaSet" && name.replace(/-[^-]+$/, "") === metadata.name
      : owner?.["kind"] === kind && name === metadata.name)
  );
}

/** 1 until the controller has counted the nodes of a DaemonSet. */
function wantedCount(workload: ApiObject): number {
  if (workload.kind !== "DaemonSet") return Number(valueAt(workload, "spec", "replicas") ?? 1);
  const isObserved =
    valueAt(workload, "status", "observedGeneration") ===
    valueAt(workload, "metadata", "generation");
  return isObserved ? Number(valueAt(workload, "status", "desiredNumberScheduled") ?? 1) : 1;
}

function workloadView(workload: ApiObject, pods: readonly ApiObject[]): WorkloadView {
  const own = pods.filter((pod) => isOwnedBy(pod, workload));
  const unscheduled = own
    .flatMap(conditionsOf)
    .filter(({ type, status }) => type === "PodScheduled" && status === "False");
  return {
    namespace: textAt(workload, "metadata", "namespace"),
    kind: workload.kind,
    name: workload.metadata.name,
    isModelled: textAt(workload, "metadata", "labels", "lab.hybrid.cluster/modelled") === "true",
    readyOn: own
      .filter(isReady)
      .map((pod) => textAt(pod, "spec", "nodeName"))
      .sort(),
    podCount: own.length,
    wantedCount: wantedCount(workload),
    waitsFor: [...new Set(unscheduled.map(({ message }) => message))],
  };
}

/** Reads nodes and workloads from the API server. */
export async function clusterView(client: ApiReader): Promise<ClusterView> {
  const [nodes, pods, missing, ...workloads] = await Promise.all([
    client.list("v1", "Node"),
    client.list("v1", "Pod"),
    client.list("v1", "ConfigMap", { labelSelector: notSimulatedLabel }),
    ...["DaemonSet", "Deployment", "StatefulSet"].map((kind) => client.list("apps/v1", kind)),
  ]);
  return {
    nodes: nodes.map((node) => nodeView(node, pods)),
    workloads: workloads.flat().map((workload) => workloadView(workload, pods)),
    notSimulated: missing.map((object) => ({
      namespace: textAt(object, "metadata", "namespace"),
      chart: textAt(object, "data", "chart"),
      reason: textAt(object, "data", "reason"),
    })),
  };
}

/** Whether a workload has every pod, and all of them are ready. */
export const isComplete = ({ podCount, readyOn, wantedCount: wanted }: WorkloadView): boolean =>
  readyOn.length === podCount && podCount >= wanted;

/** The names of the nodes that are not ready, and of the workloads that are not complete. */
export const awaited = ({ nodes, workloads }: ClusterView): readonly string[] => [
  ...nodes.filter((node) => !node.isReady).map(({ name }) => name),
  ...workloads
    .filter((workload) => !isComplete(workload))
    .map(({ namespace, name }) => `${namespace}/${name}`),
];

/** Whether every node is ready and every workload is complete. */
export const isSettled = (view: ClusterView): boolean =>
  view.nodes.length > 0 && awaited(view).length === 0;
