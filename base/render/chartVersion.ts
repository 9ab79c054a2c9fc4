import valid from "semver/functions/valid";

/** Whether the version of a chart is neither a range nor absent. Like Helm, it accepts leading zeros. */
export const isExactVersion = (version: unknown): boolean =>
  typeof version === "string" && valid(version, { loose: true }) !== null;

/** The description of a Helm release, with a note of the version range that the program requests. */
export const noteUnpinned = (version: string | undefined, description = ""): string =>
  `${description} (unpinned chart version${version === undefined ? "" : `: ${version}`})`.trim();

/** The version that the program requests: that of the note in the description, or else that of the release. */
export function requestedVersion(version: unknown, description: string): unknown {
  const note = /\(unpinned chart version(?:: (.*))?\)$/.exec(description);
  return note === null ? version : note[1];
}
