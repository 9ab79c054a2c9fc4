import { objectsJob, tenantObjectsRole } from "../../backups/model/objects";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { kubernetesObject, type PlannedObject } from "../../../base/kubernetes/object";
import { rbacGroup } from "../../../base/kubernetes/roles";
import type { RoleRule, Tenant } from "./requests";

/** A restore must not run them again. */
const passing = ["pods", "jobs"];

/** Lets the backup of objects read what tenants can create, and nothing outside their namespaces. */
export function backupAccess(
  tenants: readonly Tenant[],
  rules: readonly RoleRule[],
): readonly PlannedObject[] {
  const apiVersion = `${rbacGroup}/v1` as const;
  const name = tenantObjectsRole;
  const readable = rules
    .filter(({ verbs }) => verbs.includes("create"))
    .map(({ apiGroups, resources }) => ({
      apiGroups,
      resources: resources.filter(
        (resource) => !resource.includes("/") && !passing.includes(resource),
      ),
      verbs: ["list"],
    }))
    .filter(({ resources }) => resources.length > 0);
  return [
    kubernetesObject({ apiVersion, kind: "ClusterRole", metadata: { name }, rules: readable }),
    ...tenants.map(({ namespace }) =>
      kubernetesObject({
        apiVersion,
        kind: "RoleBinding",
        metadata: { name, namespace },
        roleRef: { apiGroup: rbacGroup, kind: "ClusterRole", name },
        subjects: [{ kind: "ServiceAccount", name: objectsJob, namespace: backupNamespace }],
      }),
    ),
  ];
}
