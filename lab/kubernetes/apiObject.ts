import { type JsonObject, objectsAt, textAt } from "../../base/json";

export interface ObjectMetadata extends JsonObject {
  readonly name: string;
}

/** Any object of the Kubernetes API. */
export interface ApiObject extends JsonObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: ObjectMetadata;
}

/** Identifies one object. */
export interface ObjectReference {
  readonly apiVersion: string;
  readonly kind: string;
  /** Undefined for a cluster-scoped object, and for the namespace `default`. */
  readonly namespace?: string | undefined;
  readonly name: string;
}

export const referenceTo = ({ apiVersion, kind, metadata }: ApiObject): ObjectReference => ({
  apiVersion,
  kind,
  name: metadata.name,
  namespace: textAt(metadata, "namespace") || undefined,
});

/** `Deployment kube-system/cilium-operator`, for messages. */
export const described = ({ kind, namespace, name }: ObjectReference): string =>
  namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`;

/** The UID, which differs for a recreated object of the same name. */
export const uidOf = (object: JsonObject): string => textAt(object, "metadata", "uid");

export const annotationOf = (object: JsonObject, key: string): string =>
  textAt(object, "metadata", "annotations", key);

export interface Condition {
  readonly type: string;
  /** `True`, `False` or `Unknown`. */
  readonly status: string;
  readonly reason: string;
  readonly message: string;
}

export const conditionsOf = (object: JsonObject): readonly Condition[] =>
  objectsAt(object, "status", "conditions").map((condition) => ({
    type: textAt(condition, "type"),
    status: textAt(condition, "status"),
    reason: textAt(condition, "reason"),
    message: textAt(condition, "message"),
  }));

export const isTrue = (object: JsonObject, type: string): boolean =>
  conditionsOf(object).some((condition) => condition.type === type && condition.status === "True");

export { isReady } from "../../components/shared/kubernetes/readiness";

/**
 * Whether a Pulumi resource of this type states something for the cluster. The patch of a workload only waits
 * for the rollout of a chart or an operator. The patch of a ConfigMap has data.
 */
export const hasKubernetesContent = (type: string): boolean =>
  /^kubernetes:(?!apps\/v1:\w+Patch$)/.test(type);
