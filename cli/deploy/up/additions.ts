import { isList, isObject, type Json } from "../../../base/json";
import type { StateResource } from "../../../base/pulumi/state";
import { ownValue } from "../../../base/values";
import { describeResource } from "./unrecorded";

/** The paths of the lists that have more entries in the cluster. */
function longerLists(stated: Json | undefined, live: Json | undefined, path: string): string[] {
  if (isList(stated) && isList(live)) {
    // A controller fills an empty list, such as the rules of an aggregated role.
    if (stated.length > 0 && live.length > stated.length) return [path];
    return stated.flatMap((item, index) => longerLists(item, live[index], `${path}[${index}]`));
  }
  if (!isObject(stated) || !isObject(live)) return [];
  return Object.entries(stated)
    .filter(([key]) => key !== "metadata")
    .flatMap(([key, value]) => longerLists(value, ownValue(live, key), `${path}.${key}`));
}

/**
 * A refresh cuts each list in the inputs to the length that the program has given it, so no plan removes a further
 * entry. The outputs have the whole list.
 *
 * @param resources of a state that was just refreshed
 */
export const additionWarnings = (resources: readonly StateResource[]): readonly string[] =>
  resources
    // A patch has only some entries, and the outputs of a release are not its objects.
    .filter(({ type }) => !/(Patch|:Release)$/.test(type))
    .flatMap((resource) => {
      const { inputs = {}, outputs = {}, type, id = "" } = resource;
      const paths = longerLists(inputs as Json, outputs as Json, "").map((path) => path.slice(1));
      if (paths.length === 0) return [];
      const object = id.replace(/^(.*)\/(.*)$/, "$2 -n $1");
      const group = /^kubernetes:(?!core\/)([^/:]+)\//.exec(type)?.[1];
      const kind = [type.replace(/.*:/, "").toLowerCase(), group ?? []].flat().join(".");
      return [
        `warning: ${describeResource(resource)}: the cluster has further entries in ${paths.join(", ")}, which a refresh does not remove. Fix: if they were added by hand, kubectl edit ${kind} ${object}`,
      ];
    });
