import { serverPort } from "../model/server";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import type { BucketSettings } from "../../../config/sections/bucket";
import { dns, podsOf, tcp } from "../../../config/names/networkRules";
import type { Route } from "../../../components/shared/routing/declarations";
import { backendRules } from "../../apps/components/routeRules";
import { routesFor } from "../../../components/hybridCluster/services/routes";
import { clientRule } from "./client";
import { backupLabel, serverLabels } from "./names";

const portOf = (url: URL): number => Number(url.port) || (url.protocol === "http:" ? 80 : 443);

export const bucketRule = ({ endpoint }: Pick<BucketSettings, "endpoint">) => ({
  toEntities: ["world", "host", "remote-node"],
  toPorts: [tcp(portOf(new URL(endpoint)))],
});

/**
 * Lets the pods beside the servers connect to the bucket and to the servers, and accept no connection.
 *
 * @param routes all routes of the Gateway; one of them can serve the bucket
 */
export function namespacePolicy(
  { endpoint }: Pick<BucketSettings, "endpoint">,
  routes: readonly Route[],
) {
  const url = new URL(endpoint);
  return {
    endpointSelector: {},
    // An empty rule allows nothing. Without any rule, Cilium would allow all ingress.
    ingress: [{}],
    egress: [
      dns,
      bucketRule({ endpoint }),
      ...(portOf(url) === 443 ? backendRules(routesFor([url.hostname], routes)) : []),
      clientRule(),
    ],
  };
}

/** Without a term for the namespace, Cilium selects only pods in that of the policy. */
const inAnyNamespace = [{ key: "k8s:io.kubernetes.pod.namespace", operator: "Exists" }];

export const serverPolicy = {
  endpointSelector: { matchLabels: serverLabels },
  ingress: [
    {
      fromEndpoints: [
        { matchLabels: backupLabel, matchExpressions: inAnyNamespace },
        podsOf(backupNamespace, {}),
      ],
      toPorts: [tcp(serverPort)],
    },
  ],
};
