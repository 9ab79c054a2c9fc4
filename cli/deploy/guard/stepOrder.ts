import { isReplacedOrDeleted, latestState, type Plan, type PlannedResource } from "./plan";

/** The URNs that a resource points to. */
type Edges = (resource: PlannedResource) => readonly string[];

function isReachable(
  byUrn: ReadonlyMap<string, PlannedResource>,
  from: string,
  to: string,
  edges: Edges,
): boolean {
  const visited = new Set<string>();
  const remaining = [from];
  for (let urn = remaining.pop(); urn !== undefined; urn = remaining.pop()) {
    if (visited.has(urn)) continue;
    visited.add(urn);
    const resource = byUrn.get(urn);
    if (resource === undefined) continue;
    const next = edges(resource);
    if (next.includes(to)) return true;
    remaining.push(...next);
  }
  return false;
}

/**
 * The order of the steps of a plan. Only dependencies determine it, because the engine runs the other steps
 * in parallel.
 */
export class StepOrder {
  readonly #byUrn: ReadonlyMap<string, PlannedResource>;

  public constructor({ resources }: Plan) {
    this.#byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  }

  /** Whether a step begins only after the step `ends`, and not between `begins` and `ends`. */
  public isAfter(
    later: string,
    { begins, ends }: { readonly begins: string; readonly ends: string },
  ): boolean {
    // No step waits for a resource that is deleted at the end of the plan.
    const dependencies: Edges = (resource) =>
      resource.action === "delete" ? [] : (latestState(resource)?.dependencies ?? []);
    return (
      isReachable(this.#byUrn, later, ends, dependencies) &&
      ![begins, ends].some((source) => this.#isDeletedFirst(later, source))
    );
  }

  /**
   * Whether a replaced resource is deleted before another replaced resource. This is the case if one of its
   * inputs comes from the other one.
   */
  #isDeletedFirst(dependent: string, source: string): boolean {
    const isReplaced = (urn: string): boolean => {
      const resource = this.#byUrn.get(urn);
      return resource !== undefined && isReplacedOrDeleted(resource);
    };
    if (!isReplaced(dependent)) return false;
    return isReachable(this.#byUrn, dependent, source, ({ before }) =>
      Object.values(before?.propertyDependencies ?? {})
        .flat()
        .filter(isReplaced),
    );
  }
}
