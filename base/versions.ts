import SemVer from "semver/classes/semver";
import coerce from "semver/functions/coerce";

/** The numbers of a release such as `v1.13.9` or `5.0`, without a suffix. Missing numbers count as 0. */
export const parseVersion = (release: string): SemVer =>
  coerce(release, { loose: true }) ?? new SemVer("0.0.0");

/** The first version in a text, such as `1.13.9` in the output of `talosctl version`. */
export const versionIn = (text: string): string | undefined => /\d+\.\d+(\.\d+)?/.exec(text)?.[0];

/** Whether a release is older than another. */
export const isOlder = (release: string, other: string): boolean =>
  parseVersion(release).compare(parseVersion(other)) < 0;

/** The oldest of some releases; empty for none. */
export const oldestOf = (releases: readonly string[]): string =>
  releases.toSorted((left, right) => parseVersion(left).compare(parseVersion(right)))[0] ?? "";

/** The minor version of a release: `1.13` for `v1.13.9`. */
export function minorOf(release: string): string {
  const { major, minor } = parseVersion(release);
  return `${major}.${minor}`;
}

/** Number of minor versions from one release to another; negative for an older one, NaN for a tag such as `latest`. */
export function minorDistance(from: string, to: string): number {
  if (!versionIn(from) || !versionIn(to)) return Number.NaN;
  const [old, next] = [parseVersion(from), parseVersion(to)];
  return 1_000 * (next.major - old.major) + next.minor - old.minor;
}

/** The versions of Node.js that run hybrid. `tools/scripts/nodeVersion.sh` has the same range. */
export const supportedNode = {
  text: "26 or newer",
  includes: (release: string): boolean => !isOlder(release, "26.0"),
} as const;

/** The tag of an image, without its digest; empty if it has none. */
export const tagOf = (image: string): string =>
  /:([^:/]+)$/.exec(image.replace(/@.*/, ""))?.[1] ?? "";
