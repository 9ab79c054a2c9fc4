import { definitions } from "./schema";

export const ciliumDefinitions = [
  ...definitions("cilium.io/v2", "Namespaced", "CiliumNetworkPolicy"),
  ...definitions(
    "cilium.io/v2",
    "Cluster",
    "CiliumClusterwideNetworkPolicy",
    "CiliumLoadBalancerIPPool",
  ),
  ...definitions("cilium.io/v2alpha1", "Cluster", "CiliumL2AnnouncementPolicy"),
  ...definitions("cilium.io/v2alpha1", "Namespaced", "CiliumGatewayClassConfig"),
];
