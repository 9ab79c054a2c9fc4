import { loadBalancersAreServed } from "../../../policies/rules/network/loadBalancersAreServed";
import { type Subject, unknown } from "../../support/violationsOf";
import { describeRule } from "../ruleTable";
import { manifest, release } from "../subjects";

const service = (type?: unknown): Subject =>
  manifest("core/v1:Service", "web", { spec: { type } }, "apps");
const isUnserved = (subject: string, key: string): string =>
  `${subject}: ${key} is LoadBalancer, and nothing serves load balancers here, expected ClusterIP`;

describeRule(loadBalancersAreServed, {
  accepts: [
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
