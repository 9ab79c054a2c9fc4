import type { IsAfter } from "./outages";
import { isReplacedOrDeleted, latestState, type Plan, type PlannedResource } from "./plan";

/** The URNs that a resource points to. */
type Edges = (resource: PlannedResource) => readonly string[];

function isReachable(
  byUrn: ReadonlyMap<string, PlannedResource>,
  from: string,
  to: string,
  edges: Edges,
): boolean {
  const reached = new Set([from]);
  for (const urn of reached) {
    const resource = byUrn.get(urn);
    const next = resource ? edges(resource) : [];
    if (next.includes(to)) return true;
    for (const reachedUrn of next) reached.add(reachedUrn);
  }
  return false;
}

/**
 * The order of the steps of a plan. Only dependencies determine it, because the engine runs the other steps
 * in parallel.
 *
 * @returns whether a step begins only after the step `ends`, and not between `begins` and `ends`
 */
export function stepOrder({ resources }: Plan): IsAfter {
  const byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  const isReplaced = (urn: string): boolean => {
    const resource = byUrn.get(urn);
    return resource !== undefined && isReplacedOrDeleted(resource);
  };
  // No step waits for a resource that is deleted at the end of the plan.
  const dependencies: Edges = (resource) =>
    resource.action === "delete" ? [] : (latestState(resource)?.dependencies ?? []);
  // A replaced resource is deleted before another replaced one from which one of its inputs comes.
  const replacedSources: Edges = ({ before }) =>
    Object.values(before?.propertyDependencies ?? {})
      .flat()
      .filter(isReplaced);
  const isDeletedFirst = (dependent: string, source: string): boolean =>
    isReplaced(dependent) && isReachable(byUrn, dependent, source, replacedSources);
  return (later, { begins, ends }) =>
    isReachable(byUrn, later, ends, dependencies) &&
    ![begins, ends].some((source) => isDeletedFirst(later, source));
}
