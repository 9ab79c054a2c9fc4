import { kubernetesObject, type PlannedObject, type RoleRule } from "./object";

export const rbacGroup = "rbac.authorization.k8s.io";

/** A role and its binding to one service account. Without a namespace in `metadata`, they apply to the whole cluster. */
export function boundRole(
  metadata: PlannedObject["metadata"],
  account: { readonly name: string; readonly namespace: string },
  rules: readonly RoleRule[],
): readonly PlannedObject[] {
  const apiVersion = `${rbacGroup}/v1` as const;
  const kind = metadata.namespace === undefined ? "ClusterRole" : "Role";
  const roleRef = { apiGroup: rbacGroup, kind, name: metadata.name };
  const subjects = [{ kind: "ServiceAccount", name: account.name, namespace: account.namespace }];
  return [
    kubernetesObject({ apiVersion, kind, metadata, rules }),
    kubernetesObject({ apiVersion, kind: `${kind}Binding`, metadata, roleRef, subjects }),
  ];
}
