import type { ReadyMade } from "../../readyMade/entry";
import { tagOf } from "../../../base/versions";
import { repositoryOf } from "./imageName";
import { compareReleases, type Release, releaseOf } from "./tags";
import { versionInTag } from "./version";

/* The steps between two versions of a ready-made application, and its known vulnerabilities. */

/** The release in an image of the application or of a mirror. Its `tag` is the value for `version`. */
export function releaseIn(entry: ReadyMade, image: string): Release | undefined {
  const repository = repositoryOf(image);
  const isKnown = entry.repositories.some(
    (known) => known.split("/").at(-1) === repository.split("/").at(-1),
  );
  const release = isKnown ? releaseOf(versionInTag(tagOf(image), entry)) : undefined;
  // Only the makers of another image have its suffix, as in `10.11.11ubu2404-ls1`.
  return release && repository !== entry.repositories[0]
    ? releaseOf(release.numbers.join("."))
    : release;
}

const releasesOf = (versions: readonly string[] = []): readonly Release[] =>
  versions.flatMap((version) => releaseOf(version) ?? []);

/** `19.5`, which equals each `19.5.x`. */
export const lineOf = ({ numbers, variant }: Release): Release => ({
  tag: numbers.slice(0, 2).join("."),
  numbers: numbers.slice(0, 2),
  variant,
  prerelease: undefined,
  build: undefined,
});

export const isOlder = (left: Release, right: Release): boolean => compareReleases(left, right) < 0;

/** The first required stop that an update would skip. */
export const skippedStop = (entry: ReadyMade, from: Release, to: Release): Release | undefined =>
  releasesOf(entry.requiredStops).find(
    (stop) => isOlder(lineOf(from), lineOf(stop)) && isOlder(lineOf(stop), lineOf(to)),
  );

/** The year of a calendar version is no major version. */
export const majorOf = ({ numbers: [first = 0] }: Release): number => (first < 2000 ? first : 0);

/** Whether only the owner may take a deployed application from one release to the other. */
export const needsOwner = (entry: ReadyMade, from: Release, to: Release): boolean =>
  majorOf(from) !== majorOf(to) ||
  (skippedStop(entry, from, to) ?? skippedStop(entry, to, from)) !== undefined;

/** The setting for the next step of an update. An own image stays: that of other makers has its data in other paths. */
export function nextStep(
  entry: ReadyMade,
  from: Release,
  to: Release,
  key: "version" | "image" = "version",
): string {
  const stop = skippedStop(entry, from, to);
  const isComplete = stop === undefined || stop.numbers.length > 2;
  const version = isComplete ? (stop ?? to).tag : `<the newest release of ${stop.tag}>`;
  return key === "image" ? `'image' to its tag for version ${version}` : `'version: "${version}"'`;
}

/** The worst known vulnerability of a release as a clause, and the version that fixes them all. */
export function holeOf(
  { lowestSafe = [] }: ReadyMade,
  release: Release,
): { readonly text: string; readonly fixedIn: Release } | undefined {
  const holes = lowestSafe.flatMap(({ versions, advisory, impact }) =>
    releasesOf(versions)
      .filter((fix) => !isOlder(lineOf(fix), release))
      .slice(0, 1)
      .filter((fix) => isOlder(release, fix))
      .map((fix) => ({ fix, text: `before ${fix.tag}, ${impact} (${advisory})` })),
  );
  const fixedIn = holes
    .map(({ fix }) => fix)
    .toSorted(compareReleases)
    .at(-1);
  return holes[0] && fixedIn && { text: holes[0].text, fixedIn };
}

/** The release that a deployed application without `version` and `image` keeps in place of the pinned one. */
export function keptRelease(entry: ReadyMade, pinned: string, image: string): Release | undefined {
  const [from, to] = [image, pinned].map((reference) => releaseIn(entry, reference));
  return from && to && needsOwner(entry, from, to) ? from : undefined;
}
