import { charts } from "../../catalog";
import type * as k8s from "@pulumi/kubernetes";
import { apiPort, databaseClientLabel, dnsPort, galeraLabels, pdnsLabels } from "./names";

type Spec = k8s.types.input.networking.v1.NetworkPolicySpec;
type Rule = k8s.types.input.networking.v1.NetworkPolicyIngressRule;
type Peer = k8s.types.input.networking.v1.NetworkPolicyPeer;

/** Label of the Jobs that sign zones and write records through the API. */
export const signingLabel = { "hybrid.cluster/zone-signing": "true" } as const;

const tcp = (...ports: readonly number[]): NonNullable<Rule["ports"]> =>
  ports.map((port) => ({ protocol: "TCP", port }));

const pods = (matchLabels: Readonly<Record<string, string>>): Peer => ({
  podSelector: { matchLabels: { ...matchLabels } },
});

/** Pods of a Helm release in its own namespace. */
const chartPods = ({ release, namespace }: { release: string; namespace: string }): Peer => ({
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
  podSelector: {
    matchLabels: { "app.kubernetes.io/name": release, "app.kubernetes.io/instance": release },
  },
});

const ingress = (podLabels: Readonly<Record<string, string>>, rules: Rule[]): Spec => ({
  podSelector: { matchLabels: { ...podLabels } },
  policyTypes: ["Ingress"],
  ingress: rules,
});

/**
 * Network policies of the namespace by name. All other ingress is denied, except from the kubelet on the
 * pod's own node.
 */
export const networkPolicies: Readonly<Record<string, Spec>> = {
  "deny-ingress": { podSelector: {}, policyTypes: ["Ingress"] },
  "pdns-servers": ingress(pdnsLabels("server"), [
    // Without `from`: DNS queries are allowed from every address.
    {
      ports: [
        { protocol: "UDP", port: dnsPort },
        { protocol: "TCP", port: dnsPort },
      ],
    },
  ]),
  "pdns-api": ingress(pdnsLabels("api"), [
    {
      from: [
        chartPods(charts.powerDnsOperator),
        chartPods(charts.externalDns),
        chartPods(charts.pdnsWebhook),
        pods(signingLabel),
      ],
      ports: tcp(apiPort),
    },
  ]),
  galera: ingress(galeraLabels, [
    { from: [pods(databaseClientLabel)], ports: tcp(3306) },
    // Between Galera nodes: SQL, replication, incremental and full state transfers, and the agents' API.
    { from: [pods(galeraLabels)], ports: tcp(3306, 4567, 4568, 4444, 5555) },
    { from: [chartPods(charts.mariaDbOperator)], ports: tcp(3306, 5555, 5566) },
  ]),
};
