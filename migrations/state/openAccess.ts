import { type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import type { Settings } from "../../config/sections/settings";

/* Up to 0.8.0, more was open by default. The run that closes an access names who loses it. */

export const outputsOf = (resources: JsonObject, urn: RegExp): readonly JsonObject[] =>
  Object.keys(resources)
    .filter((candidate) => urn.test(candidate))
    .map((found) => objectAt(resources, found, "outputs"));

/** Whether the state has these objects, and none has the mark of today's form. */
export const lacks = (objects: readonly JsonObject[], mark: RegExp): boolean =>
  objects.length > 0 && !mark.test(JSON.stringify(objects));

/** @param resources type and outputs of each resource of the state, by URN */
export function closedAccessWarnings(
  { nodes }: Settings,
  resources: JsonObject,
): readonly string[] {
  const deployed = (urn: RegExp): readonly JsonObject[] => outputsOf(resources, urn);
  const groups = deployed(/RoleBinding::.*login-(edit|admin)$/)
    .flatMap((binding) => objectsAt(binding, "subjects"))
    .map((subject) => textAt(subject, "name").replace(/^oidc:/, ""));
  const editors = `the roles edit and admin${groups.length > 0 ? ` (${[...new Set(groups)].join(", ")})` : ""}`;
  const [flux] = deployed(/:feature:gitops\$.*:Release::/);
  return [
    lacks(deployed(/:ClusterSecretStore::.*-vault-seeding$/), /"namespaces":/) &&
      `hybrid:vault: ${editors} can no longer write an ExternalSecret or a PushSecret. A PushSecret outside the namespace inference can no longer use the store vault-seeding. Existing Secrets and entries stay`,
    flux !== undefined &&
      lacks([flux], /createAggregation/) &&
      `hybrid:gitops: the role view, and ${editors}, lose their access to the objects of Flux`,
    lacks(deployed(/:Release::.*mariadb-operator$/), /"aggregation":/) &&
      `hybrid:dns: the role view, and ${editors}, lose their access to the objects of mariadb-operator`,
    nodes.some(({ site }) => site === "home") &&
      lacks(deployed(/:ConfigurationApply::/), /protocol: tcp|RoutingRuleConfig|ingress: block/) &&
      "hybrid:nodes: other devices in the LAN can no longer read the metrics of the home nodes. To admit your own Prometheus, see docs/features/monitoring.md#ports",
    deployed(/:feature:selfService::/).length > 0 &&
      lacks(deployed(/:feature:buckets\$.*:Deployment::/), /has no Bucket/) &&
      "hybrid:selfService: each bucket of a tenant that has no Bucket object becomes private. Its data stays. Pages at hybrid:buckets.hostname no longer run scripts",
  ].filter((text) => typeof text === "string");
}
