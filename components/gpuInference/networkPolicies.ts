import type * as k8s from "@pulumi/kubernetes";
import { podsOf } from "../../config/names/networkRules";
import {
  destinationRules,
  destinationsOf,
  isNetwork,
} from "../../config/model/network/destinations";
import type { CoreLogin } from "../../config/model/plans/coreLogin";
import { inferenceLabels, metricsPort, proxyPort } from "./names";

type Spec = k8s.types.input.networking.v1.NetworkPolicySpec;

const tcp = (port: number) => ({ protocol: "TCP", port });
/** Private and reserved networks, which include the home network. */
const privateNetworks = [
  "10.0.0.0/8",
  "100.64.0.0/10",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "172.16.0.0/12",
  "192.168.0.0/16",
] as const;

/**
 * Network policies of the namespace by name. Gateway traffic does not come from a pod, so every client in
 * the cluster can connect to the proxy, which authenticates it. The model server listens only inside the
 * pod.
 */
export const networkPolicies: Readonly<Record<string, Spec>> = {
  "deny-ingress": { podSelector: {}, policyTypes: ["Ingress"] },
  proxy: {
    podSelector: { matchLabels: { ...inferenceLabels } },
    policyTypes: ["Ingress"],
    ingress: [
      { ports: [tcp(proxyPort)] },
      { from: [{ namespaceSelector: {} }], ports: [tcp(metricsPort)] },
    ],
  },
  // Allows downloads of models, but no connections to the home network.
  egress: {
    podSelector: {},
    policyTypes: ["Egress"],
    egress: [
      {
        to: [
          {
            namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "kube-system" } },
            podSelector: { matchLabels: { "k8s-app": "kube-dns" } },
          },
        ],
        ports: [{ protocol: "UDP", port: 53 }, tcp(53)],
      },
      {
        to: [{ ipBlock: { cidr: "0.0.0.0/0", except: [...privateNetworks] } }],
        ports: [tcp(443)],
      },
    ],
  },
};

/**
 * Allows oauth2-proxy to connect to an identity provider behind the shared Gateway, which listens on node
 * addresses. In Cilium, `ipBlock` does not match nodes.
 */
export const gatewayEgress = {
  endpointSelector: { matchLabels: { ...inferenceLabels } },
  egress: [
    {
      toEntities: ["host", "remote-node"],
      toPorts: [{ ports: [{ port: "443", protocol: "TCP" }] }],
    },
  ],
} as const;

/** The same for the login of a feature, whose provider can also be in a private network or have another port. */
export function loginEgress({ hosts, destinations = hosts, pods }: CoreLogin) {
  const provider = destinationsOf(destinations);
  const byName = [
    // Cilium learns the addresses of host names only from queries that a DNS rule matches.
    {
      toEndpoints: [podsOf("kube-system", { "k8s-app": "kube-dns" })],
      toPorts: [
        { ports: [{ port: "53", protocol: "ANY" }], rules: { dns: [{ matchPattern: "*" }] } },
      ],
    },
  ];
  // For a client on its own node, the Gateway applies the client's policy to the backend (cilium#47768).
  const backend = pods && {
    toEndpoints: [podsOf(pods.namespace, pods.labels)],
    toPorts: [{ ports: [{ port: String(pods.port), protocol: "TCP" }] }],
  };
  return {
    ...gatewayEgress,
    egress: [
      ...gatewayEgress.egress,
      ...(provider.every(isNetwork) ? [] : byName),
      ...destinationRules(provider),
      ...(backend ? [backend] : []),
    ],
  };
}
