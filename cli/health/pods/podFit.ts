import { type Json, objectAt, objectsAt, textAt, valueAt } from "../../../config/base/json";
import { sum } from "../../../config/base/sum";
import { parseQuantity } from "../../../config/base/quantity";
import { podRequest } from "../../../policies/read/capacity";
import {
  eligibleNodes,
  meets,
  required,
  schedulerView,
  toleratedNodes,
} from "../../../config/base/scheduling";
import { claimNamesOf, namespaceOf, phaseOf } from "../../stack/cluster/objects";

const labelsOf = (object: Json): Readonly<Record<string, string>> =>
  objectAt(object, "metadata", "labels") as Readonly<Record<string, string>>;

/** Whether a label selector matches an object. */
export const selects = (selector: Json | undefined, object: Json): boolean =>
  selector !== undefined &&
  Object.entries(objectAt(selector, "matchLabels")).every(
    ([key, value]) => labelsOf(object)[key] === value,
  ) &&
  objectsAt(selector, "matchExpressions").every((one) => meets(labelsOf(object), one));

/** The node affinities of a pod's volumes, each as the spec of a pod. */
function volumeConstraints(pod: Json, volumes: readonly Json[]): readonly Json[] {
  const claims = claimNamesOf(pod);
  return volumes.flatMap((volume) => {
    const claim = objectAt(volume, "spec", "claimRef");
    const affinity = valueAt(volume, "spec", "nodeAffinity", "required");
    const isUsed =
      phaseOf(volume) === "Bound" &&
      claim["namespace"] === namespaceOf(pod) &&
      claims.includes(textAt(claim, "name"));
    return isUsed && affinity !== undefined
      ? [{ affinity: { nodeAffinity: { [required]: affinity } } }]
      : [];
  });
}

/** Whether selectors, taints, volumes and the pods of a node allow a pod there. */
export function mayRunOn(
  pod: Json,
  node: Json,
  neighbors: readonly Json[],
  volumes: readonly Json[],
): boolean {
  const spec = { ...objectAt(pod, "spec"), nodeName: null };
  const tolerated = toleratedNodes(spec, [schedulerView(node)]);
  const violatesAntiAffinity = objectsAt(spec, "affinity", "podAntiAffinity", required).some(
    (term) =>
      neighbors.some(
        (other) => namespaceOf(other) === namespaceOf(pod) && selects(term["labelSelector"], other),
      ),
  );
  return (
    !violatesAntiAffinity &&
    [spec, ...volumeConstraints(pod, volumes)].every(
      (one) => eligibleNodes(one, tolerated).length > 0,
    )
  );
}

/** The effective request of a pod for one resource. */
export const requestOf = (pod: Json, resource: string): number =>
  podRequest(valueAt(pod, "spec"), resource);

/** The resources for which a pod's request exceeds the free capacity of a node. */
export const shortages = (pod: Json, node: Json, neighbors: readonly Json[]): readonly string[] =>
  ["cpu", "memory", "pods"].filter(
    (resource) =>
      sum([pod, ...neighbors].map((one) => requestOf(one, resource))) >
      (parseQuantity(textAt(node, "status", "allocatable", resource)) ?? 0),
  );
