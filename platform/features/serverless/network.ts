import type { PlannedObject } from "../../../base/kubernetes/object";
import {
  ciliumPolicy,
  type EgressRule,
  type IngressRule,
} from "../../../base/kubernetes/ciliumPolicy";
import { tcp } from "../../../config/names/networkRules";

/* Parts of the network policies of Knative's namespaces. */

export const policy = (
  metadata: PlannedObject["metadata"],
  matchLabels: Readonly<Record<string, string>>,
  rules: { readonly ingress?: readonly IngressRule[]; readonly egress?: readonly EgressRule[] },
): PlannedObject =>
  ciliumPolicy({
    metadata,
    spec: { endpointSelector: { matchLabels }, ...rules },
  });

export const nodes = ["host", "remote-node"] as const;

/** None of Knative's ports has a login. Its pods accept each other, and the API servers at their webhooks. */
export const closedNamespace = (namespace: string): PlannedObject =>
  policy(
    { name: "knative", namespace },
    {},
    { ingress: [{ fromEndpoints: [{}] }, { fromEntities: nodes, toPorts: [tcp(8443)] }] },
  );
