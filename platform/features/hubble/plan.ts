import type { Feature } from "../../plans/feature";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { podsOf, tcp } from "../../../config/names/networkRules";
import { placementOf } from "../../../config/model/nodes/placement";
import { type LoginRequest, loginOf, proxyPodsOf } from "../login/requests";
import { monitored } from "../monitoring/requests";
import { certificates, namespace, serverSecret } from "./certificates";
import type { Hubble } from "./schema";
import { labelsOf, page, pageName, ports, relay, relayName, servicePort } from "./workloads";

const client = "hubble";

const ciliumValues = {
  hubble: {
    enabled: true,
    tls: { auto: { enabled: false }, server: { existingSecret: serverSecret } },
    // The flows of a limited call contain its request.
    redact: {
      enabled: true,
      http: { urlQuery: true, headers: { allow: ["content-type", "user-agent"] } },
    },
  },
};

interface Pods {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** Neither has a login of its own. `kubectl port-forward` is not subject to a policy. */
const onlyFrom = (name: string, port: number, clients: Pods | undefined): PlannedObject =>
  ciliumPolicy({
    metadata: { name, namespace },
    spec: {
      endpointSelector: { matchLabels: labelsOf(name) },
      ingress: [
        // An empty rule allows nothing.
        clients === undefined
          ? {}
          : { fromEndpoints: [podsOf(clients.namespace, clients.labels)], toPorts: [tcp(port)] },
      ],
    },
  });

export const planHubble: Feature<Hubble>["plan"] = ({ hostname }, core, _, enabled) => {
  const { bulkSite } = placementOf(core);
  const login = loginOf(enabled, client, core);
  const proxy: LoginRequest | undefined =
    login === undefined || hostname === undefined
      ? undefined
      : {
          mode: "proxy",
          client,
          title: "Hubble",
          hostname,
          // The page shows the connections of all namespaces.
          groups: [login.adminGroup],
          service: { namespace, name: pageName, port: servicePort },
        };
  return {
    ciliumValues,
    prerequisites: [
      onlyFrom(relayName, ports.relay, { namespace, labels: labelsOf(pageName) }),
      onlyFrom(pageName, ports.page, proxy && proxyPodsOf(client)),
      ...certificates,
    ],
    objects: [...relay(bulkSite), ...page(bulkSite)],

    ...(proxy && {
      asks: { login: [proxy], ...monitored({ hostnames: [proxy.hostname] }, enabled) },
      outputs: { url: `https://${proxy.hostname}` },
    }),
    summary: [
      proxy
        ? `https://${proxy.hostname}, for the group ${login?.adminGroup ?? ""}`
        : `kubectl -n ${namespace} port-forward service/${pageName} 12000:${servicePort}`,
    ],
  };
};
