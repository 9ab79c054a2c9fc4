export {
  ciliumPolicy,
  clusterwidePolicy,
  type EgressRule,
  type IngressRule,
} from "../../../config/base/kubernetes/ciliumPolicy";
