import { type JsonObject, objectAt, textAt } from "../../config/base/json";
import { formatValue } from "../../config/problems/problem";
import type { CoreSettings } from "../../config/sections/settings";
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
    .map((urn) => objectAt(resources, urn, "outputs", "metadata"));
  return completeTenants(own, core).flatMap(({ name, namespace, site }, index) => {
    const metadata = namespaces.find((candidate) => candidate["name"] === namespace);
    const deployed = textAt(metadata, "annotations", tenantAnnotations.site);
    if (deployed === "" || deployed === site) return [];
    return [
      `hybrid:tenants[${index}].site: changes from ${formatValue(deployed)} to ${formatValue(site)}. The volumes of ${name} do not move, so a new pod that mounts one never starts. To keep them usable, set 'site: ${deployed}'`,
    ];
  });
}
