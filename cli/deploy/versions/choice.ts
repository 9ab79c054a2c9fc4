import { isCommit, type Release, releaseOf } from "../../../config/model/images/tags";
import { isOlder } from "../../../config/model/images/updatePath";
import { imageVersion } from "../../../config/model/images/version";
import { databaseImageOf } from "../../../config/model/images/databaseImages";
import { tagOf } from "../../../config/base/versions";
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
export const isComparable = (image: string): boolean =>
  releaseOf(tagOf(image)) !== undefined ||
  (hasDigest(image) && tagOf(image) !== "" && !isCommit(tagOf(image)));

/** Makers rebuild their maintained versions on different days. */
const rebuildDays = 30;

/** By how many days an image was built after the pinned one. NaN if that is unknown. */
const daysAfter = ({ image }: Pin, other: string, repository: Repository): Promise<number> =>
  Promise.all([repository.build(image), repository.build(other)]).then(
    ([from, to]) => (to.time - from.time) / 86_400_000,
    () => Number.NaN,
  );

const startsAs = (one: Release, other: Release, length: number): boolean =>
  String(one.numbers.slice(0, length)) === String(other.numbers.slice(0, length));

/** @param older releases with a higher number and an earlier build, each of which stands for its line */
async function byTags(
  pin: Pin,
  current: Release,
  repository: Repository,
  older: readonly Release[] = [],
): Promise<Choice> {
  const { image } = pin;
  const { own, common } = await repository.tags();
  // Each of them has cost a pull.
  if (older.length > 5)
    return notCompared("many tags have a higher number, but were built earlier");
  const server = databaseImageOf(image);
  const series = server && (server.series ?? 1);
  const isKept = (one: Release): boolean =>
    !older.some((old) => startsAs(one, old, startsAs(old, current, 1) ? 2 : 1));
  const later = successorsOf(current, releasesIn(common));
  const { newer, majors } = newestOf(current, later.filter(isKept), series);
  const last = majors.at(-1) ?? newer;
  if (last === undefined) {
    const doubt = older[0]
      ? `${older[0].tag} has a higher number, but was built earlier`
      : doubtOf(current, releasesIn(own), hasDigest(image));
    return doubt === undefined ? { state: "current" } : notCompared(doubt);
  }
  const allowed = upToStop(image, current, later).filter(isKept);
  const steps = newestOf(current, allowed, series);
  const step = newer || server ? steps.newer : steps.majors[0];
  // Registries count each manifest as a pull, so the numbers alone decide about a patch release.
  const age = (one: Release) => daysAfter(pin, withTag(image, one.tag), repository);
  for (const one of [step, newer, majors[0], last]) {
    if (one && !startsAs(one, current, 2) && (await age(one)) < -rebuildDays)
      return byTags(pin, current, repository, [...older, one]);
  }
  const found = {
    state: "outdated",
    ...(newer && { newer: newer.tag }),
    majors: majors.map(({ tag }) => tag),
  } as const;
  if (hasDigest(image))
    return { ...found, reason: "it is pinned by its digest. Fix: edit its tag and its digest" };
  if (step && !newer && Number.isNaN(await age(step)))
    return { ...found, reason: unknownAge(step.tag) };
  if (step && !newer && (await repository.build(image)).isDatabase)
    return { ...found, reason: otherSeries(step.tag) };
  const choice = { ...found, ...(step && { next: withTag(image, step.tag) }) };
  const version = imageVersion(withTag(image, last.tag));
  if (server && last !== newer) return { ...choice, reason: otherSeries(version) };
  if (allowed.includes(last)) return choice;
  const again = step ? `. Next: hybrid app update ${pin.app}` : "";
  const reason = `the way to ${version} has required stops (docs/updates.md#major-versions)${again}`;
  return { ...choice, reason };
}

async function byDigest(pin: Pin, repository: Repository): Promise<Choice> {
  const [tagged = "", digest] = pin.image.split("@");
  const to = await repository.build(tagged);
  if (to.digest === digest) return { state: "current" };
  const from = await repository.build(pin.image).catch(() => undefined);
  const moved = `${tagOf(tagged)}@${to.digest}`;
  if (from === undefined || Number.isNaN(to.time - from.time))
    return notCompared(unknownAge(moved));
  const [was, is] = [from, to].map(({ version }) => releaseOf(version));
  if (to.time < from.time || (was && is && isOlder(is, was)))
    return notCompared("its tag has moved to an older image");
  const found = { state: "outdated", majors: [], digest: to.digest } as const;
  const isAlone = pin.path.endsWith(".image") && pin.together.length === 0;
  const obstacle = [
    (databaseImageOf(tagged) !== undefined || from.isDatabase) &&
      "a database server gets no new digest",
    entryWithStops(tagged) && "a new digest may skip a required stop",
    !isAlone && "a new digest would leave its other images behind",
  ].find((text) => typeof text === "string");
  return obstacle === undefined
    ? { ...found, next: `${tagged}@${to.digest}` }
    : { ...found, reason: `${obstacle}. Fix: write its version as the tag, without a digest` };
}

/** @throws Error if the registry gives no list of tags, or no digest of a moving tag */
export async function choose(pin: Pin, repository: Repository): Promise<Choice> {
  if (!isComparable(pin.image)) return notCompared("its tag is no version");
  const current = releaseOf(tagOf(pin.image));
  const choice = current && (await byTags(pin, current, repository));
  if (choice && (choice.newer !== undefined || !hasDigest(pin.image))) return choice;
  const moved = await byDigest(pin, repository);
  // A tag such as `1` keeps its patches after a later major version has appeared.
  if (choice?.state === "outdated")
    return moved.next === undefined ? choice : { ...moved, majors: choice.majors ?? [] };
  return choice && moved.state === "current" ? choice : moved;
}
