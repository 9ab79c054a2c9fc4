import { type ParsedRecord, type ParsedZone, zoneOf } from "./parseZones";

/* A wildcard answers only for a name that does not exist, and below no other name that exists (RFC 4592, 3.3.1). */

/** A name for which a wildcard no longer answers with one of its records. */
export interface WildcardLoss {
  /** With `*.`, all names below one. */
  readonly name: string;
  readonly wildcard: ParsedRecord;
}

const isWildcard = (name: string): boolean => name.startsWith("*.");

/** A name and all names above it, the longest first. */
const withParents = (name: string): readonly string[] =>
  name.split(".").map((_, index, labels) => labels.slice(index).join("."));

/**
 * What the records of routes take from wildcards. Each name between a route and the wildcard exists from then on.
 *
 * @param zones with the records of wildcard routes
 * @param routes host names of all routes
 * @param hasCnames whether routes have a CNAME, which answers for all types
 * @returns the losses by route
 */
export function wildcardLosses(
  zones: readonly ParsedZone[],
  routes: readonly string[],
  hasCnames: boolean,
): ReadonlyMap<string, readonly WildcardLoss[]> {
  const names = zones.flatMap(({ name, records, glue }) => [
    name,
    ...records.map((record) => record.name),
    ...glue.map(({ host }) => host),
  ]);
  // A wildcard route has its own record among these, and is no reason for its parents to exist before it.
  const existing = new Set(
    names.filter((name) => !isWildcard(name) || !routes.includes(name)).flatMap(withParents),
  );
  const isAnsweredByRoute = ({ name, wildcard: { type } }: WildcardLoss): boolean =>
    routes.includes(name) && (hasCnames || ["A", "AAAA", "CNAME"].includes(type));

  function lossesOf(route: string): readonly WildcardLoss[] {
    const records = zoneOf(route, zones)?.records ?? [];
    const created: string[] = [];
    for (const name of withParents(route)) {
      const wildcards = records.filter(
        (record) => record.name === `*.${name}` && record.name !== route,
      );
      if (existing.has(name) || wildcards.length > 0) {
        return created
          .flatMap((lost) => (isWildcard(lost) ? [lost] : [lost, `*.${lost}`]))
          .flatMap((lost) => wildcards.map((wildcard) => ({ name: lost, wildcard })))
          .filter((loss) => !isAnsweredByRoute(loss));
      }
      created.unshift(name);
    }
    return [];
  }
  return new Map(routes.map((route) => [route, lossesOf(route)]));
}
