import { checkRejected, type Rejected } from "../../engine/rejected";
import { releaseRule } from "../../engine/releaseRule";

const rejected: readonly Rejected[] = [
  {
    name: "Tailscale",
    why: "the mesh of Talos, which needs no account and no daemon",
    trace: /tailscale/i,
  },
  {
    name: "MetalLB",
    why: "the gateway on the VPS' own addresses: no network spans the sites",
    trace: /metallb/i,
  },
  {
    name: "kube-vip",
    why: "KubePrism: no address can move between the sites",
    trace: /kube-vip/i,
  },
  {
    name: "ingress-nginx",
    why: "the gateway: that project is retired",
    trace: /ingress-nginx/i,
  },
];

/** KubeSpan already connects the nodes, and a floating address cannot move between the sites. */
export const rejectedNetworksAreAbsent = releaseRule(
  {
    name: "rejected-networks-are-absent",
    description: "No Tailscale, MetalLB, kube-vip or ingress-nginx is installed.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "remove it. KubeSpan connects the nodes, and the Gateway serves the routes.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    checkRejected(resource, rejected, report);
  },
);
