/* The order of image tags. Semantic versions cannot express `6.4.1.10545`, and take `-alpine` for a prerelease. */

export interface Release {
  readonly tag: string;
  readonly numbers: readonly number[];
  /** The text around the numbers, such as `v` and `-alpine`. A release has successors only in its own variant. */
  readonly variant: string;
  /** Such as `rc2`. */
  readonly prerelease: string | undefined;
  /** The build of the same release, such as `r1` or `ls204`, or its commit. */
  readonly build: string | undefined;
}

const commit = /^((git|sha|commit|main|master)-[0-9a-f]{7,}|(?=\d*[a-f])[0-9a-f]{7,})$/;
const parts =
  /^(\D*)(\d+(?:\.\d+)*)(?:[-._]?((?:alpha|beta|rc|pre|dev)(?:[-.]?\d+)?|(?<=\d)[ab]\d+)(?=-|$))?(.*?)(?:-((?:r|ls)\d+|[0-9a-f]{7,40}))?$/;

/** Undefined for a tag without an order, such as `stable` or a commit. */
export function releaseOf(tag: string): Release | undefined {
  const [, prefix, numbers, prerelease, suffix, build] = parts.exec(tag) ?? [];
  if (numbers === undefined || commit.test(tag)) return undefined;
  const kindOfBuild = build === undefined ? "" : (/^(r|ls)/.exec(build)?.[0] ?? "commit");
  return {
    tag,
    numbers: numbers.split(".").map(Number),
    variant: [prefix, suffix, kindOfBuild].join(" "),
    prerelease,
    build,
  };
}

const compareTexts = (one: string, other: string): number =>
  one.localeCompare(other, "en", { numeric: true });
const buildNumber = ({ build = "" }: Release): number => Number(/^(?:r|ls)(\d+)/.exec(build)?.[1]);

/** Negative if `one` is older. `1.27` stands for each `1.27.x`, so it equals them. */
export function compareReleases(one: Release, other: Release): number {
  for (const [index, number] of one.numbers.entries()) {
    const difference = number - (other.numbers[index] ?? number);
    if (difference !== 0) return difference;
  }
  if (one.prerelease === other.prerelease) return buildNumber(one) - buildNumber(other) || 0;
  if (one.prerelease === undefined) return 1;
  return other.prerelease === undefined ? -1 : compareTexts(one.prerelease, other.prerelease);
}
