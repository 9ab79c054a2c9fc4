import type { PlannedObject } from "../../config/features/plan";
import { tcp } from "../../config/networkRules";

/* Parts of the network policies of Knative's namespaces. */

export const policy = (
  metadata: PlannedObject["metadata"],
  matchLabels: Readonly<Record<string, string>>,
  rules: { readonly ingress?: readonly object[]; readonly egress?: readonly object[] },
): PlannedObject => ({
  apiVersion: "cilium.io/v2",
  kind: "CiliumNetworkPolicy",
  metadata,
  spec: { endpointSelector: { matchLabels }, ...rules },
});

export const nodes = ["host", "remote-node"] as const;

/** None of Knative's ports has a login. Its pods accept each other, and the API servers at their webhooks. */
export const closedNamespace = (namespace: string): PlannedObject =>
  policy(
    { name: "knative", namespace },
    {},
    { ingress: [{ fromEndpoints: [{}] }, { fromEntities: nodes, toPorts: [tcp(8_443)] }] },
  );
