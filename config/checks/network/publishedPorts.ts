import { entryEditFix, removalFix } from "../../problems/fix";
import { type AppPort, featurePortsOf, publicPortsOf } from "../../model/network/ports";
import type { Problem } from "../../problems/problem";
import type { Check } from "../common/check";
import { listedApps } from "../common/readApps";

interface ClusterPorts {
  readonly protocol: "tcp" | "udp";
  readonly first: number;
  readonly last: number;
  readonly service: string;
}

const tcp = (first: number, service: string, last = first): ClusterPorts => ({
  protocol: "tcp",
  first,
  last,
  service,
});

/** Ports of the cluster. Nodes use them over KubeSpan, and administrators from `network.adminCidrs`. */
const clusterPorts: readonly ClusterPorts[] = [
  tcp(2379, "etcd", 2380),
  tcp(4240, "Cilium's health check"),
  tcp(4244, "Hubble", 4245),
  tcp(6443, "the Kubernetes API, open to network.adminCidrs"),
  tcp(7445, "KubePrism"),
  tcp(10250, "the kubelet"),
  tcp(10256, "kube-proxy's health check"),
  tcp(10257, "the controller manager"),
  tcp(10259, "the scheduler"),
  tcp(50000, "the Talos API, open to network.adminCidrs"),
  tcp(50001, "Talos' trustd"),
  { protocol: "udp", first: 8472, last: 8472, service: "VXLAN, which runs over KubeSpan" },
  { protocol: "udp", first: 51820, last: 51820, service: "KubeSpan, always open" },
];

/** A cluster works while it publishes one of these, so they stop only a deployment. */
const leakingPorts: readonly ClusterPorts[] = [
  tcp(2381, "the metrics of etcd"),
  tcp(2383, "the HTTP API of etcd"),
  tcp(9962, "the metrics of Cilium", 9965),
];

const serviceIn = (ranges: readonly ClusterPorts[], { port, protocol }: AppPort) =>
  ranges.find((range) => range.protocol === protocol && port >= range.first && port <= range.last)
    ?.service;

/** The service of the cluster that has a port; undefined for other ports. */
export const clusterServiceOn = (port: AppPort): string | undefined =>
  serviceIn([...clusterPorts, ...leakingPorts], port);

/** The part of a problem with a published port that lets a repair go on. */
export const findingOfPort = (port: AppPort): Pick<Problem, "finding"> =>
  serviceIn(leakingPorts, port) === undefined
    ? {}
    : { finding: { name: "cluster-ports-are-closed" } };

/**
 * Limits of a Hetzner firewall. The third limit, 500 effective rules (networks times rules), cannot be
 * exceeded within these two.
 */
export const maximumRules = 50;
const maximumNetworksPerRule = 100;

/** Rules for KubeSpan, the Kubernetes API and the Talos API. The rule for ICMP is optional. */
const clusterRules = 3;

/** Port 53 is published on both protocols if the stack has zones. */
const dnsProtocols = ["udp", "tcp"] as const;

/** Checks that all rules fit into one Hetzner firewall. */
const firewallLimits: Check = (settings) => {
  const { network, dns } = settings;
  const { publishedPorts: listed = [], adminCidrs = [], kubernetesCidrs = [] } = network ?? {};
  const ofApps = publicPortsOf(listedApps(settings).map(({ app }) => app)).filter(
    ({ port, protocol }) =>
      !listed.some((entry) => entry?.port === port && entry.protocol === protocol),
  );
  const published = [...listed, ...ofApps];
  const hasZones = (dns?.zones ?? []).length > 0;
  const dnsRules = dnsProtocols.filter(
    (protocol) =>
      hasZones && !published.some((entry) => entry?.port === 53 && entry.protocol === protocol),
  ).length;
  const maximumPorts =
    maximumRules - clusterRules - dnsRules - featurePortsOf(settings.features).length;
  const problems: Problem[] = [];
  if (published.length > maximumPorts) {
    problems.push({
      path: "network.publishedPorts",
      message: `expected at most ${maximumPorts} ports, got ${published.length}${ofApps.length > 0 ? " with those of hybrid:apps" : ""}; a Hetzner firewall has a limit of ${maximumRules} rules, of which the cluster needs ${maximumRules - maximumPorts}`,
      ...entryEditFix(
        "publish fewer ports, for example by serving HTTP names on the Gateway's port 443",
      ),
    });
  }
  const kubernetesClients = new Set([...adminCidrs, ...kubernetesCidrs]).size;
  if (adminCidrs.length > maximumNetworksPerRule) {
    problems.push({
      path: "network.adminCidrs",
      message: `expected at most ${maximumNetworksPerRule} networks, got ${adminCidrs.length}; a rule of a Hetzner firewall has a limit of ${maximumNetworksPerRule} networks`,
      ...entryEditFix("merge entries of hybrid:network.adminCidrs"),
    });
  } else if (kubernetesClients > maximumNetworksPerRule) {
    problems.push({
      path: "network.kubernetesCidrs",
      message: `expected at most ${maximumNetworksPerRule} networks together with adminCidrs, got ${kubernetesClients}; a rule of a Hetzner firewall has a limit of ${maximumNetworksPerRule} networks`,
      ...entryEditFix("merge entries of hybrid:network.kubernetesCidrs"),
    });
  }
  return problems;
};

/** Rejects published ports that belong to the cluster itself. */
export const publishedPorts: Check = (settings) => {
  const problems = (settings.network?.publishedPorts ?? []).flatMap((entry, index): Problem[] => {
    if (entry?.port === undefined || entry.protocol === undefined) return [];
    const port = { port: entry.port, protocol: entry.protocol };
    const service = clusterServiceOn(port);
    if (service === undefined) return [];
    const path = `network.publishedPorts[${index}]`;
    const message = `expected a port of a public service, got ${entry.port}/${entry.protocol}: ${service}`;
    return [{ path, message, ...removalFix(path), ...findingOfPort(port) }];
  });
  return [...problems, ...firewallLimits(settings)];
};
