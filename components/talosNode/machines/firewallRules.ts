import { maximumRules } from "../../../config/checks/network/publishedPorts";
import { rangeText } from "../../../config/model/network/ports";
import type { Settings } from "../../../config/sections/settings";

/** One inbound rule of a Hetzner firewall. */
export interface FirewallRule {
  readonly direction: "in";
  readonly protocol: "tcp" | "udp";
  /** A string, as the Hetzner API expects it. */
  readonly port: string;
  readonly sourceIps: string[];
  readonly description: string;
}

const anyAddress = ["0.0.0.0/0", "::/0"];

/**
 * Allows "packet too large" messages of routers, which large responses need. Hetzner does not document
 * whether its firewall accepts them as related traffic.
 */
const pathMtuRule = {
  direction: "in",
  protocol: "icmp",
  sourceIps: ["0.0.0.0/0"],
  description: "Path MTU discovery",
};

/**
 * The open ports of a VPS; the firewall denies all others. Traffic between nodes (etcd, kubelet,
 * trustd, VXLAN) uses KubeSpan and needs no rule. Without an outbound rule, all outbound traffic is
 * allowed.
 */
export function firewallRules(
  network: Pick<Settings["network"], "adminCidrs" | "publishedPorts"> &
    Partial<Pick<Settings["network"], "kubernetesCidrs">>,
): FirewallRule[] {
  const { adminCidrs, kubernetesCidrs = [] } = network;
  const kubernetesClients = [...new Set([...adminCidrs, ...kubernetesCidrs])];
  const inbound = (
    protocol: FirewallRule["protocol"],
    port: number | string,
    sourceIps: readonly string[],
    description: string,
  ): FirewallRule => ({
    direction: "in",
    protocol,
    port: String(port),
    sourceIps: [...sourceIps],
    description,
  });
  return [
    inbound("udp", 51820, anyAddress, "KubeSpan"),
    inbound("tcp", 6443, kubernetesClients, "Kubernetes API, administrators"),
    inbound("tcp", 50000, adminCidrs, "Talos API, administrators"),
    ...network.publishedPorts.map((entry) =>
      inbound(entry.protocol, rangeText(entry), anyAddress, entry.description),
    ),
  ];
}

/** The rules of the VPS firewall. The ICMP rule is omitted if the published ports use the whole limit. */
export function vpsFirewallRules(network: Parameters<typeof firewallRules>[0]) {
  const rules = firewallRules(network);
  return rules.length < maximumRules ? [...rules, pathMtuRule] : rules;
}
