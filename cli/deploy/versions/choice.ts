import { isCommit, type Release, releaseOf } from "../../../platform/apps/images/tags";
import { isOlder } from "../../../platform/apps/images/updatePath";
import { imageVersion } from "../../../platform/apps/images/version";
import { databaseImageOf } from "../../../platform/apps/images/databaseImages";
import { tagOf } from "../../../base/versions";
import { doubtOf, entryWithStops, newestOf, releasesIn, successorsOf, upToStop } from "./newer";
import type { Pin } from "./pins";
import type { Build } from "./tagList";

/** What `hybrid outdated` prints, and what `hybrid app update` does. */
export interface Choice {
  /** `unordered`: not compared. `unknown`: the registry gave no answer. */
  readonly state: "current" | "outdated" | "unordered" | "unknown";
  /** The newest tag of the same major version. */
  readonly newer?: string;
  /** The newest tag of each later major version. */
  readonly majors?: readonly string[];
  /** The new digest of a moving tag. */
  readonly digest?: string;
  /** The image that one update writes. Without `newer`, it needs the name of the application. */
  readonly next?: string;
  /** Why it is not compared, or why an update ends before the newest version. */
  readonly reason?: string;
}

export interface Repository {
  /** The tags of the image, and those that all images of the pin have. */
  tags(): Promise<{ readonly own: readonly string[]; readonly common: readonly string[] }>;
  build(image: string): Promise<Build>;
}

const hasDigest = (image: string): boolean => image.includes("@");
const withTag = (image: string, tag: string): string => image.replace(/:[^:/@]+(@.*)?$/, `:${tag}`);
const notCompared = (reason: string): Choice => ({ state: "unordered", reason });
const unknownAge = (version: string): string =>
  `${version} may be an older release: a build time is not available. Fix: check it, and write it yourself`;

const otherSeries = (version: string): string =>
  `${version} is another major version of a database server, which may not read its files`;

/** Whether its registry can tell anything about an image. */
export function isComparable(image: string): boolean {
  const tag = tagOf(image);
  if (releaseOf(tag) !== undefined) return true;
  const canMove = tag !== "" && !isCommit(tag);
  return canMove && hasDigest(image);
}

/** Makers rebuild their maintained versions on different days. */
const rebuildDays = 30;

/** Each release that turns out to be older has cost a pull. */
const mostOlderReleases = 5;

/** By how many days a release was built after the pinned image. NaN if that is unknown. */
const daysAfter = (image: string, release: Release, repository: Repository): Promise<number> =>
  Promise.all([repository.build(image), repository.build(withTag(image, release.tag))]).then(
    ([from, to]) => (to.time - from.time) / 86_400_000,
    () => Number.NaN,
  );

const startsAs = (first: Release, second: Release, length: number): boolean =>
  String(first.numbers.slice(0, length)) === String(second.numbers.slice(0, length));
const hasSameMajor = (first: Release, second: Release): boolean => startsAs(first, second, 1);
const hasSameMinor = (first: Release, second: Release): boolean => startsAs(first, second, 2);

/** The releases that follow the pinned one. */
interface Successors {
  /** The newest of the same major version. */
  readonly newer: Release | undefined;
  /** The newest of each later major version. */
  readonly majors: readonly Release[];
  /** The newest of all. */
  readonly last: Release;
  /** The one that an update takes. */
  readonly step: Release | undefined;
  /** Whether a required stop comes before `last`. */
  readonly hasStop: boolean;
}

/**
 * @param older releases with a higher number and an earlier build, each of which stands for its line
 * @returns undefined if no release follows
 */
function successorsIn(
  tags: readonly string[],
  image: string,
  current: Release,
  older: readonly Release[],
): Successors | undefined {
  // Within the current major version, a line is one minor version.
  const isInLineOf = (old: Release, release: Release): boolean =>
    hasSameMajor(old, current) ? hasSameMinor(release, old) : hasSameMajor(release, old);
  const isKept = (release: Release): boolean => !older.some((old) => isInLineOf(old, release));
  const server = databaseImageOf(image);
  const series = server && (server.series ?? 1);

  const later = successorsOf(current, releasesIn(tags));
  const { newer, majors } = newestOf(current, later.filter(isKept), series);
  const last = majors.at(-1) ?? newer;
  if (last === undefined) return undefined;

  const allowed = upToStop(image, current, later).filter(isKept);
  const steps = newestOf(current, allowed, series);
  const keepsMajor = newer !== undefined || server !== undefined;
  const step = keepsMajor ? steps.newer : steps.majors[0];
  return { newer, majors, last, step, hasStop: !allowed.includes(last) };
}

/** The first of the offered releases that was built long before the pinned image. */
async function findOlder(
  { step, newer, majors, last }: Successors,
  image: string,
  current: Release,
  repository: Repository,
): Promise<Release | undefined> {
  for (const release of [step, newer, majors[0], last]) {
    // Registries count each manifest as a pull, so the numbers alone decide about a patch release.
    if (release === undefined || hasSameMinor(release, current)) continue;
    if ((await daysAfter(image, release, repository)) < -rebuildDays) return release;
  }
  return undefined;
}

/** Why no update is written; undefined if nothing prevents it. */
async function obstacleToStep(
  { step, newer }: Successors,
  image: string,
  repository: Repository,
): Promise<string | undefined> {
  if (hasDigest(image)) return "it is pinned by its digest. Fix: edit its tag and its digest";
  const isMajorStep = step !== undefined && newer === undefined;
  if (!isMajorStep) return undefined;
  if (Number.isNaN(await daysAfter(image, step, repository))) return unknownAge(step.tag);
  const { isDatabase } = await repository.build(image);
  return isDatabase ? otherSeries(step.tag) : undefined;
}

/** Why an update ends before the newest version; undefined if it does not. */
function limitOf({ newer, last, step, hasStop }: Successors, pin: Pin): string | undefined {
  const version = imageVersion(withTag(pin.image, last.tag));
  const isServer = databaseImageOf(pin.image) !== undefined;
  if (isServer && last !== newer) return otherSeries(version);
  if (!hasStop) return undefined;
  const again = step ? `. Next: hybrid app update ${pin.app}` : "";
  return `the way to ${version} has required stops (docs/operate/updates.md#major-versions)${again}`;
}

async function chooseAmong(
  successors: Successors,
  pin: Pin,
  repository: Repository,
): Promise<Choice> {
  const { newer, majors, step } = successors;
  const outdated: Choice = {
    state: "outdated",
    ...(newer && { newer: newer.tag }),
    majors: majors.map(({ tag }) => tag),
  };
  const obstacle = await obstacleToStep(successors, pin.image, repository);
  if (obstacle !== undefined) return { ...outdated, reason: obstacle };
  const choice = step ? { ...outdated, next: withTag(pin.image, step.tag) } : outdated;
  const limit = limitOf(successors, pin);
  return limit === undefined ? choice : { ...choice, reason: limit };
}

/** @param older releases with a higher number and an earlier build */
async function byTags(
  pin: Pin,
  current: Release,
  repository: Repository,
  older: readonly Release[] = [],
): Promise<Choice> {
  const { image } = pin;
  const { own, common } = await repository.tags();
  if (older.length > mostOlderReleases)
    return notCompared("many tags have a higher number, but were built earlier");

  const successors = successorsIn(common, image, current, older);
  if (successors === undefined) {
    if (older[0]) return notCompared(`${older[0].tag} has a higher number, but was built earlier`);
    const doubt = doubtOf(current, releasesIn(own), hasDigest(image));
    return doubt === undefined ? { state: "current" } : notCompared(doubt);
  }
  const old = await findOlder(successors, image, current, repository);
  if (old !== undefined) return byTags(pin, current, repository, [...older, old]);
  return chooseAmong(successors, pin, repository);
}

/** By the time of the build, or by the version in the labels. */
function isOlderBuild(build: Build, pinned: Build): boolean {
  if (build.time < pinned.time) return true;
  const [release, pinnedRelease] = [releaseOf(build.version), releaseOf(pinned.version)];
  if (release === undefined || pinnedRelease === undefined) return false;
  return isOlder(release, pinnedRelease);
}

/** Why an update does not write the new digest of a tag. @param tagged the image without its digest */
function obstacleToDigest(pin: Pin, tagged: string, pinned: Build): string | undefined {
  const isDatabase = databaseImageOf(tagged) !== undefined || pinned.isDatabase;
  if (isDatabase) return "a database server gets no new digest";
  if (entryWithStops(tagged)) return "a new digest may skip a required stop";
  const isAlone = pin.path.endsWith(".image") && pin.together.length === 0;
  return isAlone ? undefined : "a new digest would leave its other images behind";
}

async function byDigest(pin: Pin, repository: Repository): Promise<Choice> {
  const [tagged = "", digest] = pin.image.split("@");
  const latest = await repository.build(tagged);
  if (latest.digest === digest) return { state: "current" };
  const pinned = await repository.build(pin.image).catch(() => undefined);
  if (pinned === undefined || Number.isNaN(latest.time - pinned.time))
    return notCompared(unknownAge(`${tagOf(tagged)}@${latest.digest}`));
  if (isOlderBuild(latest, pinned)) return notCompared("its tag has moved to an older image");

  const outdated: Choice = { state: "outdated", majors: [], digest: latest.digest };
  const obstacle = obstacleToDigest(pin, tagged, pinned);
  if (obstacle === undefined) return { ...outdated, next: `${tagged}@${latest.digest}` };
  return {
    ...outdated,
    reason: `${obstacle}. Fix: write its version as the tag, without a digest`,
  };
}

/** @throws Error if the registry gives no list of tags, or no digest of a moving tag */
export async function choose(pin: Pin, repository: Repository): Promise<Choice> {
  if (!isComparable(pin.image)) return notCompared("its tag is no version");
  const current = releaseOf(tagOf(pin.image));
  if (current === undefined) return byDigest(pin, repository);
  const ofTags = await byTags(pin, current, repository);
  if (ofTags.newer !== undefined || !hasDigest(pin.image)) return ofTags;

  const ofDigest = await byDigest(pin, repository);
  if (ofTags.state !== "outdated") return ofDigest.state === "current" ? ofTags : ofDigest;
  // A tag such as `1` keeps its patches after a later major version has appeared.
  return ofDigest.next === undefined ? ofTags : { ...ofDigest, majors: ofTags.majors ?? [] };
}
