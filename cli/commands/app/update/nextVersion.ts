import type { ReadyMade } from "../../../../catalog/apps/entry";
import { repositoryOf } from "../../../../config/apps/imageName";
import { isStopped } from "../../../../config/apps/stopped";
import { type Release, releaseOf } from "../../../../config/apps/tags";
import {
  isOlder,
  lineOf,
  majorOf,
  releaseIn,
  skippedStop,
} from "../../../../config/apps/updatePath";
import { imageVersion } from "../../../../config/apps/version";
import { databaseImageOf } from "../../../../config/planning/databaseImages";
import { entryOf } from "../../../../config/planning/readyMadeSettings";
import { tagOf } from "../../../../config/versions";
import type { FoundVersions } from "../../../deploy/versions/findVersions";
import { newerTags } from "../../../deploy/versions/newer";

export interface NextVersion {
  /** Absent if it stays. */
  readonly image?: string;
  /** Why it does not get the newest version. */
  readonly reason?: string;
}

/** How many numbers of its version a database server must keep to read its files. 0 for another program. */
function seriesLength(image: string): number {
  const server = databaseImageOf(image);
  return server === undefined ? 0 : (server.series ?? 1);
}

/** The tags that skip no required stop. A stop is left only from its newest release. */
function upToStop(entry: ReadyMade, image: string, tags: readonly string[]): readonly string[] {
  const from = releaseIn(entry, image);
  const last = releaseOf(entry.requiredStops?.at(-1) ?? "");
  if (from === undefined || last === undefined) return tags;
  const later = tags.flatMap((tag) => {
    const release = releaseIn(entry, `${repositoryOf(image)}:${tag}`);
    const isLater =
      release?.variant === from.variant &&
      release.prerelease === undefined &&
      release.numbers.length > 1 &&
      isOlder(from, release);
    return isLater ? { tag, release, line: lineOf(release) } : [];
  });
  // Beyond the stops that the entry knows, each `x.y` can be one.
  const unknown = later
    .filter(({ line }) => isOlder(lineOf(last), line))
    .map(({ line }) => line.tag);
  const requiredStops = [...(entry.requiredStops ?? []), ...new Set(unknown)];
  const isAtStop = requiredStops.some((stop) => `${stop}.`.startsWith(`${lineOf(from).tag}.`));
  const ofLine = later.filter(({ line }) => isAtStop && line.tag === lineOf(from).tag);
  return (ofLine.length > 0 ? ofLine : later)
    .filter(({ release }) => skippedStop({ ...entry, requiredStops }, from, release) === undefined)
    .map(({ tag }) => tag);
}

function obstacleOf({ app, pin }: FoundVersions, isNamed: boolean, deployed = pin.image) {
  if (pin.image.includes("@"))
    return "it is pinned by its digest. Fix: edit its tag and its digest";
  if (deployed !== pin.image)
    return `the stack file has ${imageVersion(pin.image)}, and ${imageVersion(deployed)} is deployed. Fix: run hybrid up, or write ${imageVersion(deployed)} again`;
  if (pin.container === undefined && entryOf(app.entry)?.pinnedTogether)
    return "its other images have no versions, so it moves with the releases of hybrid";
  return isStopped(app.app) && !isNamed ? "it is stopped. To update it, name it" : undefined;
}

/**
 * The version that one run gives an image.
 *
 * @param deployed the image in the state
 */
export function nextVersion(
  found: FoundVersions,
  isNamed: boolean,
  deployed?: string,
): NextVersion {
  const { app, pin, result, tags } = found;
  const current = releaseOf(tagOf(pin.image));
  if (result.state === "unknown") return { reason: `not checked: ${result.reason ?? ""}` };
  if (current === undefined || result.state !== "outdated") return {};
  const obstacle = obstacleOf(found, isNamed, deployed);
  if (obstacle !== undefined) return { reason: obstacle };

  const imageOf = (tag: string): string => `${pin.image.slice(0, -current.tag.length)}${tag}`;
  const seriesOf = (one: Release | undefined): string | undefined =>
    one?.numbers.slice(0, seriesLength(pin.image)).join(".");
  const entry = pin.container === undefined ? entryOf(app.entry) : undefined;
  const inSeries = tags.filter((tag) => seriesOf(releaseOf(tag)) === seriesOf(current));
  const newest = (some: readonly string[]): string | undefined => {
    const { newer, majors } = newerTags(current, some);
    return majors.at(-1) ?? newer;
  };
  const allowed = entry ? upToStop(entry, pin.image, inSeries) : inSeries;
  const { newer, majors } = newerTags(current, allowed);
  const isCalendar = majorOf(current) !== current.numbers[0];
  const tag = isCalendar ? newest(allowed) : (newer ?? (isNamed ? majors[0] : undefined));
  const step = tag === undefined ? {} : { image: imageOf(tag) };
  const last = newest(tags) ?? "";
  if (tag === last) return step;
  const version = imageVersion(imageOf(last));
  const again = `hybrid app update ${pin.app}`;
  if (!inSeries.includes(last))
    return {
      ...step,
      reason: `${version} is another major version of a database server, which may not read its files`,
    };
  if (!allowed.includes(last))
    return {
      ...step,
      reason: `the way to ${version} has required stops (docs/updates.md#major-versions). Next: ${again}`,
    };
  return {
    ...step,
    reason: `${version} is a new major version. After its release notes: ${again}`,
  };
}
