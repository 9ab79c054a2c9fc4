/*
 * What the backup of a share leaves out, as patterns of restic below its top, one on each line. The last pattern that
 * matches decides, and `!` includes a directory again.
 */

/** On the claim through which a share is backed up. */
export const skipAnnotation = "hybrid.cluster/skip";

/** The start of the tag in which a snapshot has its patterns, in Base64. */
export const skipTag = "skip:";

const everything = "/*";

/** restic trims spaces and expands `$`, as Kubernetes does. `find` reads the result as restic does. */
const patternOf = (directory: string): string =>
  `/${directory.replaceAll(/[*?[$ ]/g, "[$&]").replaceAll("\\", "\\\\")}`;

/** @param skipped directories of the share, or `.` @param kept stay in the backup although `.` is skipped */
export function skipPatterns(skipped: readonly string[], kept: readonly string[]): string {
  // restic does not enter a directory that is skipped.
  const tops = kept.map((directory) => `!${patternOf(directory.replace(/\/.*/, ""))}`);
  const below = skipped.filter((directory) => directory !== ".").map(patternOf);
  const ofWhole = skipped.includes(".") ? [everything, ...tops.toSorted()] : [];
  return [...new Set([...ofWhole, ...below.toSorted()])].join("\n");
}

/** The patterns that leave out all that one of two results of `skipPatterns` does. */
export function eitherSkips(left: string, right: string): string {
  const both = [left, right].map((patterns) => patterns.split("\n").filter(Boolean));
  const ofWhole = both.filter((lines) => lines.includes(everything));
  const lines = [...new Set(both.flat())].filter((line) => line !== everything).toSorted();
  const tops = lines.filter(
    (line) => line.startsWith("!") && ofWhole.every((other) => other.includes(line)),
  );
  const below = lines.filter((line) => !line.startsWith("!"));
  return [...(ofWhole.length > 0 ? [everything] : []), ...tops, ...below].join("\n");
}

/** Whether a backup with these patterns lacks a directory. */
export function isSkippedBy(patterns: string, directory: string): boolean {
  const path = `${patternOf(directory)}/`;
  const last = patterns
    .split("\n")
    .filter(Boolean)
    .findLast((line) => line === everything || path.startsWith(`${line.replace(/^!/, "")}/`));
  return last !== undefined && !last.startsWith("!");
}

/** The patterns of a snapshot; empty if it has the whole share. */
export function skipPatternsIn(tags: readonly string[]): string {
  const tag = tags.find((candidate) => candidate.startsWith(skipTag)) ?? "";
  return Buffer.from(tag.slice(skipTag.length), "base64").toString();
}
