export {
  authorityConfigMap,
  clusterMark,
  clusterMarkPath,
  originOf,
} from "../../../config/base/kubernetes/clusterMark";
