import { type JsonObject, objectAt } from "../../../base/json";
import type { Namespace } from "../../../base/kubernetes/kinds/builtIn";
import { formatValue } from "../../../config/problems/problem";
import type { CoreSettings } from "../../../config/sections/settings";
import { completeTenants, tenantAnnotations } from "./requests";
import type { Tenants } from "./schema";

/** Warns of each tenant that changes its site. */
export function tenantConsequences(
  own: Tenants,
  core: CoreSettings,
  resources: JsonObject,
): readonly string[] {
  const namespaces = Object.keys(resources)
    .filter((urn) => urn.includes(":feature:tenants$kubernetes:core/v1:Namespace::"))
    .map((urn): Namespace => objectAt(resources, urn, "outputs"));
  return completeTenants(own, core).flatMap(({ name, namespace, site }, index) => {
    const found = namespaces.find(({ metadata }) => metadata?.name === namespace);
    const deployed = found?.metadata?.annotations?.[tenantAnnotations.site] ?? "";
    if (deployed === "" || deployed === site) return [];
    return [
      `hybrid:tenants[${index}].site: changes from ${formatValue(deployed)} to ${formatValue(site)}. The volumes of ${name} do not move, so a new pod that mounts one never starts. To keep them usable, set 'site: ${deployed}'`,
    ];
  });
}
