import { containers } from "../../../catalog/containers";
import { images } from "../../../catalog/images";
import { resourcesOf } from "../../../catalog/values";
import type { PlannedObject } from "../../../base/kubernetes/object";
import { ciliumPolicy } from "../../../base/kubernetes/ciliumPolicy";
import { boundRole } from "../../../base/kubernetes/roles";
import { homeNamespace } from "../../../config/model/network/appAccess";
import type { HomeAccess } from "../model";
import type { ClusterPlacement } from "../../../config/model/nodes/placement";
import { labelsOf } from "../../apps/components/appNames";
import { homeDaemon, homeObject } from "./daemonSet";
import { homePods, resolverName, resolverPort } from "./names";

/*
 * The cluster's CoreDNS can run on a VPS, and a disconnected node keeps sending queries there. This one runs
 * on each home node, and answers from memory while the Kubernetes API is unreachable.
 */

const clusterDomain = "cluster.local";
const readyPort = 8181;
const protocols = ["UDP", "TCP"] as const;
const directory = "/etc/coredns";

const corefile = `.:${resolverPort} {
    errors
    ready :${readyPort}
    kubernetes ${clusterDomain} in-addr.arpa {
        fallthrough in-addr.arpa
    }
    forward . /etc/resolv.conf
    cache 30
}
`;

/** The part of a pod's spec that sends its queries to the home resolver, if the cluster has one. */
export const resolvedAtHome = (namespace: string, { resolver }: Pick<HomeAccess, "resolver">) =>
  resolver === undefined
    ? {}
    : {
        dnsPolicy: "None",
        dnsConfig: {
          nameservers: [resolver],
          searches: [`${namespace}.svc.${clusterDomain}`, `svc.${clusterDomain}`, clusterDomain],
          options: [{ name: "ndots", value: "5" }],
        },
      };

const resolverPorts = [
  { ports: protocols.map((protocol) => ({ port: String(resolverPort), protocol })) },
];

/** The egress rule of its clients. */
export const resolverRule = { toEndpoints: [homePods(resolverName)], toPorts: resolverPorts };

/** The objects of the home resolver, in the order of their creation. */
export const resolverObjects = (
  address: string,
  placement: ClusterPlacement,
): readonly PlannedObject[] => [
  // First, so that a taken address fails the run before a pod starts.
  homeObject("v1", "Service", resolverName, {
    spec: {
      clusterIP: address,
      selector: labelsOf(resolverName),
      // Another home node can fail during an outage, and would stay an endpoint.
      internalTrafficPolicy: "Local",
      ports: protocols.map((protocol) => ({
        name: protocol.toLowerCase(),
        port: 53,
        targetPort: resolverPort,
        protocol,
      })),
    },
  }),
  homeObject("v1", "ServiceAccount", resolverName, {}),
  ...boundRole({ name: resolverName }, { name: resolverName, namespace: homeNamespace }, [
    { apiGroups: [""], resources: ["namespaces", "services"], verbs: ["list", "watch"] },
    { apiGroups: ["discovery.k8s.io"], resources: ["endpointslices"], verbs: ["list", "watch"] },
  ]),
  ciliumPolicy({
    metadata: { name: resolverName, namespace: homeNamespace },
    spec: {
      endpointSelector: { matchLabels: labelsOf(resolverName) },
      ingress: [{ fromEntities: ["cluster"], toPorts: resolverPorts }],
    },
  }),
  ...homeDaemon({
    name: resolverName,
    placement,
    files: { Corefile: corefile },
    // Other names go to the resolver of the node.
    pod: { serviceAccountName: resolverName, dnsPolicy: "Default" },
    container: {
      image: images.coreDns,
      args: ["-conf", `${directory}/Corefile`],
      ports: protocols.map((protocol) => ({
        name: protocol.toLowerCase(),
        containerPort: resolverPort,
        protocol,
      })),
      // No liveness probe: after a restart, it knows no Service until the API is back.
      readinessProbe: { httpGet: { path: "/ready", port: readyPort }, timeoutSeconds: 5 },
      resources: resourcesOf(containers.coreDns),
      volumeMounts: [{ name: "configuration", mountPath: directory, readOnly: true }],
    },
  }),
];
