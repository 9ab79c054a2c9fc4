import { type JsonObject, objectAt, objectsAt, templateText, textAt } from "../../base/json";
import { toStrings } from "../../base/values";

/* The three kinds of network policies, all in the form of Cilium's. */

export const namespaceKey = "io.kubernetes.pod.namespace";
export const namespaceLabelPrefix = "io.cilium.k8s.namespace.labels.";

export interface Policy {
  /** Undefined for a policy of the whole cluster. */
  readonly namespace?: string;
  readonly spec: JsonObject;
}

function selectorOf(peer: JsonObject): JsonObject {
  const pods = objectAt(peer, "podSelector");
  if (!("namespaceSelector" in peer)) return pods;
  const labels = Object.entries(objectAt(peer, "namespaceSelector", "matchLabels"));
  const terms = [
    ...labels.map(([key, value]) => ({ key, operator: "In", values: [value] })),
    ...objectsAt(peer, "namespaceSelector", "matchExpressions"),
  ].map((term) => ({ ...term, key: namespaceLabelPrefix + textAt(term, "key") }));
  const anyNamespace = { key: namespaceKey, operator: "Exists" };
  return {
    ...pods,
    matchExpressions: [...objectsAt(pods, "matchExpressions"), anyNamespace, ...terms],
  };
}

function rulesOf(rule: JsonObject, side: "from" | "to"): readonly JsonObject[] {
  const ports = objectsAt(rule, "ports").map((one) => ({
    protocol: "TCP",
    ...one,
    port: templateText(one["port"]),
  }));
  const peers = objectsAt(rule, side).map((peer) =>
    "ipBlock" in peer
      ? { [`${side}CIDRSet`]: [objectAt(peer, "ipBlock")] }
      : { [`${side}Endpoints`]: [selectorOf(peer)] },
  );
  return (peers.length > 0 ? peers : [{ [`${side}Entities`]: ["all"] }]).map((peer) => ({
    ...peer,
    ...(ports.length > 0 && { toPorts: [{ ports }] }),
  }));
}

function ofKubernetes(spec: JsonObject): JsonObject {
  const directions = toStrings(spec["policyTypes"]).map((type) => type.toLowerCase());
  if (directions.length === 0) throw new Error("a NetworkPolicy without policyTypes");
  const rules = directions.map((direction) => {
    const side = direction === "ingress" ? "from" : "to";
    return [
      direction,
      [{}, ...objectsAt(spec, direction).flatMap((rule) => rulesOf(rule, side))],
    ] as const;
  });
  return { endpointSelector: objectAt(spec, "podSelector"), ...Object.fromEntries(rules) };
}

/** Empty for an object of another kind. */
export function policiesOf(object: JsonObject): readonly Policy[] {
  const namespace = textAt(object, "metadata", "namespace");
  const specs = "specs" in object ? objectsAt(object, "specs") : [objectAt(object, "spec")];
  switch (textAt(object, "kind")) {
    case "NetworkPolicy":
      return specs.map((spec) => ({ namespace, spec: ofKubernetes(spec) }));
    case "CiliumNetworkPolicy":
      return specs.map((spec) => ({ namespace, spec }));
    case "CiliumClusterwideNetworkPolicy":
      return specs.map((spec) => ({ spec }));
    case "":
      throw new Error("an object without a kind");
    default:
      return [];
  }
}
