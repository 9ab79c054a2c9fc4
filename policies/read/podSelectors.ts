import { toStrings, valueAt } from "../../config/base/values";
import { known } from "../engine/unknown";
import { listAt } from "./lists";
import { hostLabel, meets, required } from "./placement";
import type { Workload } from "./workloadTypes";

type Labels = Readonly<Record<string, string>>;
/** Undefined where it depends on a label that the program does not state. */
type Match = boolean | undefined;

/** Labels that a controller adds to the template's. */
const addedLabel =
  /-hash$|^(job-name|controller-uid)$|^(apps|batch|statefulset)\.kubernetes\.io\/|^k8s\.mariadb\.com\//;

/** No value of a chart changes it. */
const releaseLabel = "app.kubernetes.io/instance";

const allOf = (matches: readonly Match[]): Match =>
  matches.includes(false) ? false : matches.includes(undefined) ? undefined : true;

const requirementsOf = (selector: unknown): readonly unknown[] => [
  ...Object.entries((valueAt(selector, "matchLabels") ?? {}) as Labels).map(([key, value]) => ({
    key,
    operator: "In",
    values: [value],
  })),
  ...listAt(selector, "matchExpressions"),
];

const labelsOf = ({ usualLabels, podMetadata }: Workload): Labels =>
  usualLabels ?? ((valueAt(podMetadata, "labels") ?? {}) as Labels);

function podsMeet(pods: Workload, requirement: unknown): Match {
  const [labels, key] = [labelsOf(pods), String(valueAt(requirement, "key"))];
  if (key === releaseLabel && key in labels) return meets(labels, requirement);
  if (pods.usualLabels) return (key in labels && meets(labels, requirement)) || undefined;
  return addedLabel.test(key) ? undefined : meets(labels, requirement);
}

function coversNamespace(term: unknown, own: Workload, other: Workload): Match {
  const names = toStrings(valueAt(term, "namespaces"));
  const selector = valueAt(term, "namespaceSelector");
  const isOwnOnly = names.length === 0 && selector === undefined;
  if (isOwnOnly && own === other) return true;
  const name = other.namespace() || "default";
  if (isOwnOnly) return name === (own.namespace() || "default");
  if (names.includes(name) || selector === undefined) return names.includes(name);
  const key = "kubernetes.io/metadata.name";
  return allOf(
    requirementsOf(selector).map((one) =>
      valueAt(one, "key") === key ? meets({ [key]: name }, one) : undefined,
    ),
  );
}

/** Whether a pod affinity term of `own` selects the pods of `other`. */
export function termSelects(term: unknown, own: Workload, other: Workload): Match {
  const selector = valueAt(term, "labelSelector");
  if (selector === undefined) return false;
  const byOwnLabels = (field: string, operator: string): readonly Match[] =>
    toStrings(valueAt(term, field)).map((key) => {
      if (own === other && operator === "In" && key.endsWith("-hash")) return true;
      const value = labelsOf(own)[key];
      if (value === undefined) return podsMeet(own, { key, operator: "DoesNotExist" });
      return podsMeet(other, { key, operator, values: [value] });
    });
  return allOf([
    ...requirementsOf(selector).map((one) => podsMeet(other, one)),
    ...byOwnLabels("matchLabelKeys", "In"),
    ...byOwnLabels("mismatchLabelKeys", "NotIn"),
    known(() => coversNamespace(term, own, other))?.value,
  ]);
}

/** The required terms of a pod's anti-affinity; with a topology key, only those for it. */
export const antiAffinityTerms = ({ podSpec }: Workload, key?: string): readonly unknown[] =>
  listAt(podSpec, "affinity", "podAntiAffinity", required).filter(
    (term) => key === undefined || valueAt(term, "topologyKey") === key,
  );

/** Whether pods of a workload are certain never to share a node. */
export const isKeptApart = (pods: Workload): boolean =>
  antiAffinityTerms(pods, hostLabel).some((term) => termSelects(term, pods, pods) === true) &&
  !valueAt(pods.podSpec, "nodeName");
