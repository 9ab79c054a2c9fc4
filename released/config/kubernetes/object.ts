export {
  boundPolicy,
  type ContainerSpec,
  deploymentObject,
  kubernetesObject,
  type LabelSelector,
  type PodSpec,
  type RoleRule,
  type ServiceSpec,
} from "../../../config/base/kubernetes/object";
