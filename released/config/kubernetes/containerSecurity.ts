export {
  containerSecurity,
  nonRootPod,
  strictContainer,
} from "../../../config/base/kubernetes/containerSecurity";
