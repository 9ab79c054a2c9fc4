import { loadBalancersAreServed } from "../../../policies/rules/network/loadBalancersAreServed";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { firewall, manifest, opening, release, server } from "../subjects";

const service = (type?: unknown): Subject =>
  manifest("core/v1:Service", "web", { spec: { type } }, "apps");
const isUnserved = (subject: string, key: string): string =>
  `${subject}: ${key} is LoadBalancer, and nothing serves load balancers here, expected ClusterIP`;

/** A load balancer of Hetzner in its first preview, and a worker whose firewall opens port 443. */
function forwarding(ofService: object, ofTarget: object = {}): readonly Subject[] {
  const own = firewall("cluster", [opening("443"), opening("30443", "udp")]);
  const inputs = { firewallIds: [unknown], labels: { role: "worker" } };
  const worker = server("vps-0", inputs, { propertyDependencies: { firewallIds: [own] } });
  const balancer = {
    type: "hcloud:index/loadBalancer:LoadBalancer",
    name: "lb",
    outputs: { id: unknown },
  };
  const part = (type: string, more: object): Subject => ({
    type: `hcloud:index/loadBalancer${type}:LoadBalancer${type}`,
    name: "web",
    inputs: { loadBalancerId: unknown, ...more },
    propertyDependencies: { loadBalancerId: [balancer], serverId: [worker] },
  });
  const target = part("Target", { labelSelector: "role=worker", ...ofTarget });
  return [own, worker, balancer, target, part("Service", ofService)];
}
const closed = { destinationPort: 30443 };
const isClosed = (port: number): string =>
  `load balancer service 'web' port ${port}/tcp: is closed in the firewall of vps-0, expected an open port`;

describeRule(loadBalancersAreServed, {
  accepts: [
    { of: "a forward to an open port", resources: forwarding({ destinationPort: 443 }) },
    { of: "a forward in a private network", resources: forwarding(closed, { usePrivateIp: true }) },
    { of: "a forward to other servers", resources: forwarding(closed, { labelSelector: "web" }) },
    { of: "other types", resources: [service(), service("ClusterIP"), service("NodePort")] },
    {
      of: "a load balancer with a controller",
      resources: [service("LoadBalancer"), release("hcloud-cloud-controller-manager")],
    },
    {
      of: "a load balancer with a pool of Cilium",
      resources: [
        service("LoadBalancer"),
        manifest("cilium.io/v2:CiliumLoadBalancerIPPool", "pool", { spec: {} }),
      ],
    },
  ],
  reports: [
    {
      of: "a forward to a closed port",
      resources: forwarding(closed),
      findings: [isClosed(30443)],
    },
    {
      of: "the default port of HTTP, and a health check, at a server's id",
      resources: forwarding(
        { healthCheck: { port: 81 } },
        { labelSelector: undefined, serverId: unknown },
      ),
      findings: [isClosed(80), isClosed(81)],
    },
    {
      of: "a Service",
      resources: [service("LoadBalancer")],
      findings: [isUnserved("Service 'apps/web'", "spec.type")],
    },
    {
      of: "a value of any chart",
      resources: [release("nextcloud", { service: { type: "LoadBalancer" } })],
      findings: [isUnserved("release 'nextcloud'", "values.service.type")],
    },
  ],
  leavesUnchecked: [{ of: "an unknown type", resources: [service(unknown)] }],
});
