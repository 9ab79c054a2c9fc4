/* The order of image tags. Semantic versions cannot express `6.4.1.10545`, and take `-alpine` for a prerelease. */

export interface Release {
  readonly tag: string;
  readonly numbers: readonly number[];
  /** The text around the numbers, such as `v` and `-alpine`. A release has successors only in its own variant. */
  readonly variant: string;
  /** Such as `rc2`. */
  readonly prerelease: string | undefined;
  /** The build of the same release, such as `-r1` or `-ls204`, or its commit. */
  readonly build: string | undefined;
  /** What orders the builds of one release, such as `-ls204` or the version of Alpine. */
  readonly revision?: string;
}

export const isCommit = (tag: string): boolean =>
  /^((git|sha|commit|main|master)-[0-9a-f]{7,}|(?=\d*[a-f])[0-9a-f]{7,})$/.test(tag);

/** The prefix, such as `v` or `amd64-`; a date or the numbers; the prerelease; the suffix. */
const parts =
  /^((?:(?!pg|v\d)[a-z]\w*-(?=v?\d+\.))?\D*)(20\d\d-\d\d-\d\d(?:T\d\d-\d\d-\d\dZ)?|\d+(?:[.u]\d+)*)(?:[-._]?((?:alpha|beta|rc|pre|dev)(?:[-.]?\d+)?|(?<=\d)[ab]\d+|[ab]\.\d+)(?=-|$))?(.*)$/;
/** The parts of a suffix that an update may change. Others, such as `-pg16` and `-php8.3`, are the owner's choice. */
const builds = /(?:^[-_]\d+|-(?:r|ls|b|CU)\d+|_v[\d.]+|-[0-9a-f]{7,40})(?=-|$)/g;
/** In `stable-alpine3.21`, the number is not the version of the program. */
const platform = /(^|-)(alpine|ubuntu|ubi|cuda|php|java|jdk|jre)-?$/;
const alpine = /(?<=alpine)-?\d[\d.]*/;

/** Undefined for a tag without an order, such as `stable` or a commit. */
export function releaseOf(tag: string): Release | undefined {
  const [, prefix = "", numbers, prerelease, suffix = ""] = parts.exec(tag) ?? [];
  if (numbers === undefined || isCommit(tag) || platform.test(prefix)) return undefined;
  const build = suffix.match(builds)?.join("");
  // LinuxServer counts all builds of an image, whatever stands before that number.
  const counter = /-ls\d+$/.exec(suffix)?.[0];
  const ordered = counter ?? build?.replace(/-(?!20\d{6}\b)[0-9a-f]{7,40}/, "") ?? "";
  const kindOfBuild = counter === undefined ? build && "build" : "ls";
  return {
    tag,
    numbers: numbers.split(/\D/).filter(Boolean).map(Number),
    variant: [prefix, suffix.replaceAll(builds, "").replace(alpine, "#"), kindOfBuild].join(" "),
    prerelease,
    build,
    revision: ordered + (alpine.exec(suffix)?.[0] ?? ""),
  };
}

export const compareTexts = (left: string, right: string): number =>
  left.localeCompare(right, "en", { numeric: true });

/** A tag with the number of its build never moves: `25.12-ls237` is `25.12.0`. */
export const isOneBuild = ({ build = "" }: Release): boolean => /-(ls|r)\d/.test(build);

/** Negative if `left` is older. `1.27` stands for each `1.27.x`, so it equals them. */
export function compareReleases(left: Release, right: Release): number {
  const missing = isOneBuild(left) && isOneBuild(right) ? 0 : Number.NaN;
  for (let index = 0; index < Math.max(left.numbers.length, right.numbers.length); index += 1) {
    const difference = (left.numbers[index] ?? missing) - (right.numbers[index] ?? missing);
    if (difference) return difference;
  }
  if (left.prerelease === right.prerelease)
    return left.revision && right.revision && left.variant === right.variant
      ? compareTexts(left.revision, right.revision)
      : 0;
  if (left.prerelease === undefined) return 1;
  return right.prerelease === undefined ? -1 : compareTexts(left.prerelease, right.prerelease);
}
