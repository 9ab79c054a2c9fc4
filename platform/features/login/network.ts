import type { PlannedObject } from "../../../base/kubernetes/object";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { tcp } from "../../../config/names/networkRules";
import { namespace } from "./requests";

/** Only the Gateway, and the pods of `others`, reach the selected pods. */
export const ingressPolicy = (
  name: string,
  labels: Readonly<Record<string, string>>,
  port: number,
  others: readonly Readonly<Record<string, string>>[] = [],
): PlannedObject => {
  const toPorts = [tcp(port)];
  return ciliumPolicy({
    metadata: { name, namespace },
    spec: {
      endpointSelector: { matchLabels: labels },
      ingress: [
        { fromEntities: ["ingress"], toPorts },
        ...others.map((matchLabels) => ({ fromEndpoints: [{ matchLabels }], toPorts })),
      ],
    },
  });
};
