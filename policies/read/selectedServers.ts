import type { PolicyResource } from "@pulumi/policy";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { meets } from "../../base/scheduling";
import { toText } from "../../base/values";
import { known } from "../engine/unknown";
import { isNodeMachine } from "./ancestry";

/** One expression of Hetzner's label selectors, as the requirement of a node selector. */
function requirementOf(expression: string): object {
  const [, not, key, operator, values = ""] =
    /^(!?)\s*([^\s=!]+)\s*(==?|!=|in\b|notin\b)?\s*\(?([^)]*)/.exec(expression.trim()) ?? [];
  if (operator === undefined) return { key, operator: not ? "DoesNotExist" : "Exists" };
  return {
    key,
    operator: ["!=", "notin"].includes(operator) ? "NotIn" : "In",
    values: values.split(",").map((value) => value.trim()),
  };
}

/** Whether a label selector of Hetzner, such as `role in (a,b),!spare`, matches a server. */
export const isSelectedByLabel = (server: PolicyResource, selector: string): boolean =>
  selector
    .split(/,(?![^(]*\))/)
    .every((expression) =>
      meets((server.props["labels"] ?? {}) as Record<string, string>, requirementOf(expression)),
    );

/**
 * Whether an id in an input of `user` is that of `target`. The id of a new resource is unknown, but the engine knows
 * where the input comes from.
 */
export function refersTo(
  user: PolicyResource,
  input: string,
  readId: () => unknown,
  target: PolicyResource,
): boolean {
  const id = known(readId);
  if (id !== undefined && id.value === undefined) return false;
  const targetId = known((): unknown => target.props["id"])?.value;
  if (id !== undefined && targetId) return toText(id.value) === toText(targetId);
  return (user.propertyDependencies[input] ?? []).some(({ urn }) => urn === target.urn);
}

/** The servers of the cluster's nodes, sorted: the order of the engine varies. */
export const nodeServers = (resources: readonly PolicyResource[]): readonly PolicyResource[] =>
  resources
    .filter((resource) => resource.type === resourceType.server && isNodeMachine(resource))
    .toSorted((a, b) => a.name.localeCompare(b.name));
