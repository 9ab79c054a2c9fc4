import type { Subject } from "../support/violationsOf";
import { urnOf } from "../support/violationsOf";

/** URNs of everything that a resource is created after, directly or not. */
export function dependenciesOf(
  program: readonly Subject[],
  resource: Subject,
): ReadonlySet<string> {
  const byUrn = new Map(program.map((subject) => [urnOf(subject), subject]));
  const found = new Set<string>();
  const left = [resource];
  for (let next = left.pop(); next !== undefined; next = left.pop()) {
    const parent = next.parent && byUrn.get(urnOf(next.parent));
    const sources = [
      ...(next.dependencies ?? []),
      ...Object.values(next.propertyDependencies ?? {}).flat(),
      // A resource also waits for the dependencies of its component.
      ...(parent?.dependencies ?? []),
    ].map(urnOf);
    for (const urn of sources.filter((source) => !found.has(source))) {
      found.add(urn);
      const source = byUrn.get(urn);
      if (source !== undefined) left.push(source);
    }
  }
  return found;
}
