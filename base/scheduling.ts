import { type Json, objectAt, objectsAt, textAt } from "./json";
import { listAt } from "./lists";
import { isRecord, valueAt } from "./values";

/* On which nodes the selectors and tolerations of a pod allow it. */

export interface Taint {
  readonly key: string;
  readonly value: string;
  readonly effect: string;
}

/** A node as the scheduler sees it. */
export interface SchedulerNode {
  readonly name: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Taints that keep pods away. */
  readonly taints?: readonly Taint[];
}

/** @param node from the API server */
export const schedulerView = (node: Json): Required<SchedulerNode> => ({
  name: textAt(node, "metadata", "name"),
  labels: objectAt(node, "metadata", "labels") as SchedulerNode["labels"],
  taints: objectsAt(node, "spec", "taints")
    .map((taint) => ({
      key: textAt(taint, "key"),
      value: textAt(taint, "value"),
      effect: textAt(taint, "effect"),
    }))
    .filter(({ effect }) => effect !== "PreferNoSchedule"),
});

/** Whether a node's labels meet one requirement of a node selector term. */
export function meets(labels: Readonly<Record<string, string>>, requirement: unknown): boolean {
  const key = String(valueAt(requirement, "key"));
  const own = Object.hasOwn(labels, key) ? labels[key] : undefined;
  const values = listAt(requirement, "values").map(String);
  switch (valueAt(requirement, "operator")) {
    case "In":
      return own !== undefined && values.includes(own);
    case "NotIn":
      return own === undefined || !values.includes(own);
    case "Exists":
      return own !== undefined;
    case "DoesNotExist":
      return own === undefined;
    case "Gt":
      return /^\d+$/.test(own ?? "") && Number(own) > Number(values[0]);
    case "Lt":
      return /^\d+$/.test(own ?? "") && Number(own) < Number(values[0]);
    default:
      return false;
  }
}

function matchesTerm({ name, labels }: SchedulerNode, term: unknown): boolean {
  const expressions = listAt(term, "matchExpressions");
  const fields = listAt(term, "matchFields");
  // A term without requirements matches no node.
  if (expressions.length + fields.length === 0) return false;
  return (
    expressions.every((requirement) => meets(labels, requirement)) &&
    fields.every((requirement) => meets({ "metadata.name": name }, requirement))
  );
}

export const required = "requiredDuringSchedulingIgnoredDuringExecution";

/** The nodes that match a pod's node name, selector and required affinity, whatever their taints. */
export function eligibleNodes<Node extends SchedulerNode>(
  podSpec: unknown,
  nodes: readonly Node[],
): readonly Node[] {
  const nodeName = valueAt(podSpec, "nodeName");
  const selector = valueAt(podSpec, "nodeSelector");
  const affinity = valueAt(podSpec, "affinity", "nodeAffinity", required);
  const wanted = isRecord(selector) ? Object.keys(selector) : [];
  const terms = listAt(affinity, "nodeSelectorTerms");
  return nodes.filter(
    (node) =>
      (!nodeName || nodeName === node.name) &&
      wanted.every((key) => node.labels[key] === String(valueAt(selector, key))) &&
      (affinity === undefined || terms.some((term) => matchesTerm(node, term))),
  );
}

function tolerates(toleration: unknown, { key, value, effect }: Taint): boolean {
  const at = (field: string): unknown => valueAt(toleration, field);
  const isEffect = at("effect") === undefined || at("effect") === "" || at("effect") === effect;
  if (!isEffect) return false;
  if (at("operator") === "Exists") return !at("key") || at("key") === key;
  return at("key") === key && (at("value") ?? "") === value;
}

/** Those of the nodes whose taints a pod tolerates. `nodeName` bypasses the scheduler, and so `NoSchedule`. */
export function toleratedNodes<Node extends SchedulerNode>(
  podSpec: unknown,
  nodes: readonly Node[],
): readonly Node[] {
  const bypass = valueAt(podSpec, "nodeName") ? [{ operator: "Exists", effect: "NoSchedule" }] : [];
  const tolerations = [...listAt(podSpec, "tolerations"), ...bypass];
  return nodes.filter(({ taints = [] }) =>
    taints.every((taint) => tolerations.some((toleration) => tolerates(toleration, taint))),
  );
}

/** The default of the kubelet's `maxPods`. */
export const defaultMaxPods = 110;

/** The static pods of a control plane: the API server, the scheduler and the controller manager. */
export const controlPlanePods = 3;
