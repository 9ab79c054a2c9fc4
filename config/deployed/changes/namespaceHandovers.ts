import { editFix, textFix } from "../../problems/fix";
import { type JsonObject, textAt } from "../../../base/json";
import { formatValue, type Problem } from "../../problems/problem";
import type { Settings } from "../../sections/settings";
import { namespaceOwners } from "../../model/cluster/installedParts";

/** The sections of the components that create namespaces, and that a stack can be without. */
const sections: Readonly<Record<string, string>> = {
  "hybrid:app:App": "apps",
  "hybrid:dns:GaleraDns": "dns",
  "hybrid:inference:GpuInference": "inference",
};

/** The section that a deployed namespace belongs to; undefined for any other resource. */
function sectionOf(urn: string): string | undefined {
  const [, type = ""] =
    /([^$]+)\$kubernetes:core\/v1:Namespace$/.exec(urn.split("::")[2] ?? "") ?? [];
  return sections[type] ?? /^hybrid:feature:(.+)/.exec(type)?.[1];
}

/**
 * Refuses a run that hands a namespace from an application to a feature, or back. Pulumi would create the
 * resources of the new owner first, and could then delete the namespace of the former one with them.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export function namespaceHandovers(settings: Settings, resources: JsonObject): readonly Problem[] {
  const owners = namespaceOwners(settings);
  return Object.entries(resources).flatMap(([urn, resource]): readonly Problem[] => {
    const former = sectionOf(urn);
    if (former === undefined) return [];
    const name = textAt(resource, "outputs", "metadata", "name");
    if (former === "apps") {
      const path = owners.get(name);
      if (path === undefined) return [];
      const message = `needs the namespace ${formatValue(name)}, which the deployed application of that name still has`;
      const fix = textFix(
        `leave hybrid:${path} off until 'hybrid up' has removed or renamed the application`,
      );
      return [{ path, message, ...fix }];
    }
    const index = settings.apps.findIndex((app) => app.name === name);
    if (index < 0) return [];
    const message = `expected another name, got ${formatValue(name)}, a namespace that hybrid:${former} still has in the cluster`;
    // Not "after the run": the namespaces of a feature stay, with its data.
    const fix = editFix(`choose another name at hybrid:apps[${index}]`);
    return [{ path: `apps[${index}].name`, message, ...fix }];
  });
}
