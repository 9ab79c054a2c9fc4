import { resourceType } from "../../base/pulumi/resourceTypes";
import { valueAt } from "../../base/values";
import { programInputs } from "./program";
import { known } from "./unknown";

/* Without a name in its arguments, an object gets its Pulumi name and a random suffix, which differs in each preview. */

export const withoutGeneratedSuffix = (name: string, pulumiName: string): string =>
  name.replace(/-[0-9a-f]{8}$/, "") === pulumiName ? pulumiName : name;

function hasGeneratedName(pulumiName: string): boolean {
  return programInputs.resources.some(({ type, name, props }) => {
    if (name !== pulumiName || !type.startsWith("kubernetes:")) return false;
    const path = type === resourceType.release ? ["name"] : ["metadata", "name"];
    const own = known(() => valueAt(props, ...path))?.value;
    // The provider generates the name only once the cluster exists.
    if (typeof own !== "string") return true;
    return own !== name && withoutGeneratedSuffix(own, name) === name;
  });
}

/** A subject with the Pulumi name of a resource in place of a generated one. */
export const stableSubject = (subject: string): string =>
  subject.replaceAll(/(?<=['/])([^'/]+?)-[0-9a-f]{8}(?=['.])/g, (generated, pulumiName: string) =>
    hasGeneratedName(pulumiName) ? pulumiName : generated,
  );

/** The same for a name without quotes. */
export const stableName = (name: string): string => stableSubject(`'${name}'`).slice(1, -1);
