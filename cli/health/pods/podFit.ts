import type { Node, PersistentVolume, Pod, Selector } from "../../../base/kubernetes/kinds/builtIn";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { sum } from "../../../base/sum";
import { parseQuantity } from "../../../base/quantity";
import { podRequest } from "../../../policies/read/capacity";
import {
  eligibleNodes,
  meets,
  required,
  schedulerView,
  toleratedNodes,
} from "../../../base/scheduling";
import { claimNamesOf, namespaceOf, phaseOf } from "../../stack/cluster/objects";

/** Whether a label selector matches an object. */
export function selects(selector: Selector | undefined, object: KubernetesObject): boolean {
  if (selector === undefined) return false;
  const labels = object.metadata?.labels ?? {};
  const { matchLabels, matchExpressions } = { ...selector };
  return (
    Object.entries(matchLabels ?? {}).every(([key, value]) => labels[key] === value) &&
    (matchExpressions ?? []).every((requirement) => meets(labels, requirement))
  );
}

/** Whether a pod mounts the claim of a PersistentVolume. */
export function mountsVolume(pod: Pod, volume: PersistentVolume): boolean {
  const claim = volume.spec?.claimRef;
  return claim?.namespace === namespaceOf(pod) && claimNamesOf(pod).includes(claim.name ?? "");
}

/** The node affinities of a pod's volumes, each as the spec of a pod. */
function volumeConstraints(pod: Pod, volumes: readonly PersistentVolume[]): readonly Pod["spec"][] {
  return volumes
    .filter((volume) => phaseOf(volume) === "Bound" && mountsVolume(pod, volume))
    .flatMap((volume) => volume.spec?.nodeAffinity?.required ?? [])
    .map((affinity) => ({ affinity: { nodeAffinity: { [required]: affinity } } }));
}

function violatesAntiAffinity(pod: Pod, neighbors: readonly Pod[]): boolean {
  const terms = pod.spec?.affinity?.podAntiAffinity?.[required] ?? [];
  return neighbors
    .filter((neighbor) => namespaceOf(neighbor) === namespaceOf(pod))
    .some((neighbor) => terms.some(({ labelSelector }) => selects(labelSelector, neighbor)));
}

/** Whether selectors, taints, volumes and the pods of a node allow a pod there. */
export function mayRunOn(
  pod: Pod,
  node: Node,
  neighbors: readonly Pod[],
  volumes: readonly PersistentVolume[],
): boolean {
  if (violatesAntiAffinity(pod, neighbors)) return false;
  const spec = { ...pod.spec, nodeName: null };
  const tolerated = toleratedNodes(spec, [schedulerView(node)]);
  return [spec, ...volumeConstraints(pod, volumes)].every(
    (constraint) => eligibleNodes(constraint, tolerated).length > 0,
  );
}

/** The effective request of a pod for one resource. */
export const requestOf = (pod: Pod, resource: string): number => podRequest(pod.spec, resource);

/** The resources for which a pod's request exceeds the free capacity of a node. */
export const shortages = (pod: Pod, node: Node, neighbors: readonly Pod[]): readonly string[] =>
  ["cpu", "memory", "pods"].filter((resource) => {
    const requested = sum([pod, ...neighbors].map((resident) => requestOf(resident, resource)));
    const allocatable = parseQuantity(node.status?.allocatable?.[resource] ?? "") ?? 0;
    return requested > allocatable;
  });
