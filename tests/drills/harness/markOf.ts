import { clusterMark } from "../../../config/names/clusterMark";
import type { ApiObject } from "../../../lab/kubernetes/apiObject";

/** The object by which the commands take the cluster of a drill for that of a stack. */
export const markOf = (stack: string): ApiObject => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: clusterMark,
  data: { stack },
});
