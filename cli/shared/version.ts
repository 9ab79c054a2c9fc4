/** Numbers of a version, such as `[1, 13, 9]`. */
export type Version = readonly number[];

/** The first version in a text, such as the output of `talosctl version`. */
export const versionIn = (text: string): Version | undefined =>
  /\d+\.\d+(?:\.\d+)?/.exec(text)?.[0].split(".").map(Number);

/** Whether a version is older than another. Missing numbers count as 0. */
export function isOlder(version: Version, other: Version): boolean {
  const index = other.findIndex((part, at) => (version[at] ?? 0) !== part);
  return index !== -1 && (version[index] ?? 0) < (other[index] ?? 0);
}
