import { readyMadeEntries } from "../../../platform/readyMade/entries";
import type { ReadyMade } from "../../../platform/readyMade/entry";
import { repositoryOf } from "../../../platform/apps/images/imageName";
import {
  compareReleases,
  compareTexts,
  isOneBuild,
  type Release,
  releaseOf,
} from "../../../platform/apps/images/tags";
import { isOlder, lineOf, majorOf, skippedStop } from "../../../platform/apps/images/updatePath";

/* What a list of tags tells about the successors of a release. */

export const releasesIn = (tags: readonly string[]): readonly Release[] =>
  tags.flatMap((tag) => releaseOf(tag) ?? []);

/** A larger step is a date or a build number among the versions, such as `20260101` beside `3`. */
const largestStep = 500;
const firstOf = ({ numbers: [first = 0] }: Release): number => first;
const isDate = (release: Release): boolean => /^20\d{6}/.test(String(firstOf(release)));

/** The releases after `current` that have its variant. Prereleases are left out. */
export const successorsOf = (current: Release, all: readonly Release[]): readonly Release[] =>
  all
    .filter(({ variant, prerelease }) => variant === current.variant && prerelease === undefined)
    .filter((release) => isOlder(current, release))
    .filter(
      (release) => firstOf(release) - firstOf(current) <= (isDate(current) ? 1e6 : largestStep),
    );

/**
 * The newest successor of the same major version, and that of each later one in ascending order. They have the
 * precision of `current`, if they can move. Each `0.x` is a major version.
 *
 * @param series how many numbers are the major version of a database server
 */
export function newestOf(current: Release, later: readonly Release[], series?: number) {
  const major = (release: Release): string =>
    String(
      series === undefined && firstOf(release) > 0
        ? majorOf(release)
        : release.numbers.slice(0, series ?? 2),
    );
  const precision = current.numbers.length;
  const newest = (wanted: string): Release | undefined => {
    const withPrecision = (length: number): Release | undefined =>
      later
        .filter(
          (release) =>
            major(release) === wanted && (release.numbers.length === length || isOneBuild(release)),
        )
        .toSorted(compareReleases)
        .at(-1);
    // A new major version may drop a number, as in 10.11.11 and 12.0.
    const isShortened = wanted !== major(current) && precision > 2;
    return withPrecision(precision) ?? (isShortened ? withPrecision(precision - 1) : undefined);
  };
  const others = [...new Set(later.map(major))].filter((line) => line !== major(current));
  return {
    newer: newest(major(current)),
    majors: others.flatMap((line) => newest(line) ?? []).toSorted(compareReleases),
  };
}

const programOf = (repository: string): string => repository.replaceAll(/.*\/|-[ce]e$/g, "");

/** The entry with the required stops of a program, also for an own `image`, a mirror or another edition. */
export const entryWithStops = (image: string): ReadyMade | undefined =>
  Object.values<ReadyMade>(readyMadeEntries).find(
    ({ requiredStops, repositories }) =>
      requiredStops && repositories.map(programOf).includes(programOf(repositoryOf(image))),
  );

/** The successors that skip no required stop. A stop is left only from its newest release. */
export function upToStop(image: string, from: Release, all: readonly Release[]) {
  const entry = entryWithStops(image);
  const last = releaseOf(entry?.requiredStops?.at(-1) ?? "");
  if (entry === undefined || last === undefined) return all;
  const later = all.filter(({ numbers }) => numbers.length >= Math.min(2, from.numbers.length));
  // Beyond the stops that the entry knows, each `x.y` can be one.
  const unknown = later.map(lineOf).filter((line) => isOlder(lineOf(last), line));
  const requiredStops = [...(entry.requiredStops ?? []), ...new Set(unknown.map(({ tag }) => tag))];
  const isAtStop = requiredStops.some((stop) => `${stop}.`.startsWith(`${lineOf(from).tag}.`));
  const ofLine = later.filter((release) => isAtStop && lineOf(release).tag === lineOf(from).tag);
  return (ofLine.length > 0 ? ofLine : later).filter(
    (release) => skippedStop({ ...entry, requiredStops }, from, release) === undefined,
  );
}

const unstable = /(?<![a-z])(alpha|beta|rc|dev|nightly|snapshot|unstable|test|canary|preview)/i;
const isUnstable = ({ tag, prerelease }: Release): boolean =>
  prerelease !== undefined || unstable.test(tag);
const prefixOf = ({ variant }: Release): string =>
  variant.replace(/ .*/, "").replace(/^(release-|version-)?v?$/, "");
/** The version of a runtime is the owner's choice. */
const formOf = ({ tag }: Release): string =>
  tag.replaceAll(
    /((?:pg|php|java|jre|jdk|cuda|python)[\d.]+)|\d+/g,
    (_, kept?: string) => kept ?? "0",
  );

/** Why a release without a successor is not known to be the newest. */
export function doubtOf(current: Release, all: readonly Release[], hasDigest: boolean) {
  const others = all
    .filter((release) => ["", prefixOf(current)].includes(prefixOf(release)))
    .filter(
      (release) =>
        (isUnstable(current) || !isUnstable(release)) && (isDate(current) || !isDate(release)),
    )
    .toSorted((first, second) => compareTexts(second.tag, first.tag));
  const equal = others.filter((release) => compareReleases(release, current) === 0);
  const own = equal.filter(
    ({ variant, tag }) => variant === current.variant && tag !== current.tag,
  );
  const precision = current.numbers.length;
  const later =
    others.find((release) => isOlder(current, release)) ??
    // Commits have no order, and `17-3.5` has a second version in its suffix.
    own.find(({ numbers, build }) => numbers.length === precision && build !== current.build) ??
    equal.find(
      (release) =>
        release.tag.startsWith(`${current.tag}-security`) ||
        (formOf(release) === formOf(current) && compareTexts(release.tag, current.tag) > 0),
    );
  if (later) return `${later.tag} may be newer, but is no successor of ${current.tag}`;
  const exact =
    own.find(({ numbers }) => numbers.length > precision) ??
    all.find(({ tag }) => current.tag.startsWith("pg") && tag.endsWith(`-${current.tag}`));
  if (exact && !hasDigest)
    return `the tag ${current.tag} moves. Fix: write a release, such as ${exact.tag}`;
  return all.some(({ tag }) => tag === current.tag)
    ? undefined
    : `the registry does not list the tag ${current.tag}`;
}
