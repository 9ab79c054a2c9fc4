import { type Branch, keepAnnotation, type Plan } from "./plan";
import type { PlannedObject } from "../../../base/kubernetes/object";

/** The namespaces of a plan as objects. */
export const namespacesOf = ({
  namespaces = [],
  namespaceLabels = {},
  namespaceAnnotations = {},
}: Plan): readonly PlannedObject[] =>
  namespaces.map((name) => ({
    apiVersion: "v1",
    kind: "Namespace",
    metadata: {
      name,
      labels: { "pod-security.kubernetes.io/enforce": "baseline", ...namespaceLabels[name] },
      ...(namespaceAnnotations[name] && { annotations: namespaceAnnotations[name] }),
    },
  }));

/** All objects of a plan but its Secrets, in the order of their creation. */
export const objectsOf = (plan: Plan): readonly PlannedObject[] => [
  ...namespacesOf(plan),
  ...(plan.prerequisites ?? []),
  ...(plan.objects ?? []),
];

/** Deleting an object of these kinds deletes data. */
const kindsWithData = ["Namespace", "CustomResourceDefinition", "PersistentVolumeClaim"];

/** Whether an object stays in the cluster when the plan no longer has it. */
export const isKept = ({ kind, metadata }: PlannedObject): boolean =>
  kindsWithData.includes(kind) ||
  Object.entries(keepAnnotation).every(([key, value]) => metadata.annotations?.[key] === value);

/** `flux-system/flux`, or the name of a cluster-scoped object. */
export const qualifiedName = ({ name, namespace }: PlannedObject["metadata"]): string =>
  namespace === undefined ? name : `${namespace}/${name}`;

/** The objects as a branch of a plan lists them. */
export const namesOf = (objects: readonly PlannedObject[]): Branch["objects"] =>
  objects.map(({ kind, metadata: { name } }) => ({ kind, name }));
