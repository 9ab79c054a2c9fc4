export {
  enforceNetworkPolicies,
  policyImage,
  policyProgram,
  queueRule,
} from "../../../drills/grounds/realNode/networkPolicies";
