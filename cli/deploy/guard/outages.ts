import { uniqueBy } from "../../../base/uniqueBy";

/** A time in which a voting member of etcd is unavailable. */
export interface Outage {
  /** Name of the control plane. */
  readonly voter: string;
  /** URN of the step with which the outage begins. */
  readonly begins: string;
  /** URN of the step whose gate confirms that the member is ready; undefined without a gate. */
  readonly ends: string | undefined;
  /** Whether a gate admits the change. Gates admit one change at a time. */
  readonly isGated: boolean;
  /** Deletions run after all other steps. */
  readonly isAtEnd: boolean;
  /** Shown in the summary. */
  readonly cause: string;
}

/** Whether a step waits for the end of an outage. */
export type IsAfter = (
  later: string,
  span: { readonly begins: string; readonly ends: string },
) => boolean;

function endsBefore(first: Outage, second: Outage, isAfter: IsAfter): boolean {
  const { begins, ends } = first;
  if (ends === undefined) return false;
  return second.isAtEnd ? !first.isAtEnd : isAfter(second.begins, { begins, ends });
}

/** Whether two outages can overlap in an order of the steps that the dependencies allow. */
function mayOverlap(first: Outage, second: Outage, isAfter: IsAfter): boolean {
  if (first.isGated && second.isGated) return false;
  return !endsBefore(first, second, isAfter) && !endsBefore(second, first, isAfter);
}

/** With more outages, the search would take too long. All members then count as unavailable together. */
const maximumSearched = 16;

/** The largest group of members that can be unavailable at the same time. */
export function largestOverlap(outages: readonly Outage[], isAfter: IsAfter): readonly Outage[] {
  if (outages.length > maximumSearched) return uniqueBy(outages, ({ voter }) => voter);
  const extend = (group: readonly Outage[], rest: readonly Outage[]): readonly Outage[] =>
    rest.reduce<readonly Outage[]>((largest, next, index) => {
      const overlaps = group.every(
        (member) => member.voter !== next.voter && mayOverlap(member, next, isAfter),
      );
      if (!overlaps) return largest;
      const extended = extend([...group, next], rest.slice(index + 1));
      return extended.length > largest.length ? extended : largest;
    }, group);
  return extend([], outages);
}
