import { existsSync } from "node:fs";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { authorityConfigMap, clusterMark, originOf } from "../../config/names/clusterMark";
import { readLossy } from "../../base/text";

const apiGroup = "rbac.authorization.k8s.io";

/** Says in the cluster to which stack it belongs, for the commands of a person who has only a kubeconfig. */
export function markCluster(name: string, opts: pulumi.CustomResourceOptions): void {
  const stack = pulumi.getStack();
  // The engine starts the program in the directory of the stack file.
  const file = `Pulumi.${stack}.yaml`;
  const origin = existsSync(file) ? originOf(readLossy(file)) : "";
  const metadata = clusterMark;
  new k8s.core.v1.ConfigMap(name, { metadata, data: { stack, origin } }, opts);
  const resourceNames = [clusterMark.name, authorityConfigMap];
  const rules = [{ apiGroups: [""], resources: ["configmaps"], resourceNames, verbs: ["get"] }];
  new k8s.rbac.v1.Role(name, { metadata, rules }, opts);
  const roleRef = { apiGroup, kind: "Role", name: clusterMark.name };
  const subjects = [{ apiGroup, kind: "Group", name: "system:authenticated" }];
  new k8s.rbac.v1.RoleBinding(name, { metadata, roleRef, subjects }, opts);
}
