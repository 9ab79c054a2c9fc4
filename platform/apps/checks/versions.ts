import type { ReadyMade } from "../../readyMade/entry";
import type { ResolvedApp } from "../model/app";
import { isExternal } from "../model/external";
import { repositoryOf } from "../images/imageName";
import { versionOfOwnImage } from "../images/ownVersion";
import { releaseOf } from "../images/tags";
import { holeOf, isOlder, nextStep, releaseIn } from "../images/updatePath";
import { imageVersion } from "../images/version";
import { helpersOf } from "../model/containers";
import { entryOf, factsOf } from "../model/readyMadeSettings";
import { formatValue, type Problem } from "../../../config/problems/problem";
import { tagOf } from "../../../base/versions";
import { appProblem, appWarning, completeAppsOf } from "./appEntries";
import type { Check } from "../../../config/checks/common/check";

interface Subject extends ResolvedApp {
  readonly readyMade: ReadyMade;
  /** The image of this release. */
  readonly pinned: string;
}

const besideImage = (path: string, version: string): Problem =>
  appProblem(
    path,
    "version",
    `expected no version beside 'image', got ${formatValue(version)}; the tag of the image is the version`,
    "remove 'version', and write it as the tag of 'image',",
  );

/** Beside the image of a mirror, or a digest, `version` still sets the other images. */
function withoutEffect({ path, entry, readyMade, pinned }: Subject): readonly Problem[] {
  const { version, image } = entry;
  if (version === undefined || image === undefined) return [];
  const setsOthers =
    readyMade.releasedTogether !== undefined && versionOfOwnImage(pinned, image) === undefined;
  return setsOthers ? [] : [besideImage(path, version)];
}

/** Some images have no tag that is only the number of a release. */
function incompleteVersion({ path, entry: { version }, app, pinned }: Subject): readonly Problem[] {
  const [given, usual] = [app.image, pinned].map((image) => releaseOf(tagOf(image)));
  const isNumber = given !== undefined && given.numbers.length > 1 && given.build === undefined;
  if (version === undefined || !isNumber || (usual !== undefined && usual.build === undefined))
    return [];
  return [
    appWarning(
      path,
      "version",
      `expected a version such as ${formatValue(imageVersion(pinned))}, got ${formatValue(version)}; the image ${app.image} probably does not exist`,
      `set 'version' to a tag of ${repositoryOf(pinned)}`,
    ),
  ];
}

/** `3.1.0` for `v3.1.0-cuda`. */
const numberOf = (image: string): string | undefined => releaseOf(tagOf(image))?.numbers.join(".");

/** The images that are released together have one version. */
function skew({ path, entry, app, readyMade }: Subject): readonly Problem[] {
  const { releasedTogether = [], title } = readyMade;
  const wanted = numberOf(app.image);
  const isOwn = (name: string): boolean =>
    entry.containers?.some((container) => container.name === name) ?? false;
  const behind = helpersOf(app)
    .filter(({ name }) => releasedTogether.includes(name))
    .filter(({ image }) => tagOf(image) !== tagOf(app.image))
    // Without a number in `image`, only the owner knows the version.
    .filter(({ name, image }) =>
      wanted === undefined
        ? entry.version === undefined && !isOwn(name)
        : (numberOf(image) ?? wanted) !== wanted,
    );
  const [first] = behind;
  if (first === undefined) return [];
  const { name, image } = first;
  const message = `expected one version for all images of ${title}, got ${imageVersion(app.image)}, and ${imageVersion(image)} in the container '${name}'`;
  return [
    isOwn(name)
      ? appWarning(path, "containers", message, `give the image of '${name}' the version ${wanted}`)
      : appWarning(path, "image", message, `set 'version: "${wanted ?? "<its version>"}"'`),
  ];
}

function unmovedDigests({ path, entry, app, readyMade, pinned }: Subject): readonly Problem[] {
  const names = (readyMade.pinnedTogether ?? []).filter(
    (name) => !entry.containers?.some((container) => container.name === name),
  );
  if (names.length === 0 || tagOf(app.image) === tagOf(pinned)) return [];
  const key = entry.version === undefined ? "image" : "version";
  const listed = names.map((name) => `'${name}'`).join(" and ");
  return [
    appWarning(
      path,
      key,
      `got ${imageVersion(app.image)}, but the images of the containers ${listed} have no versions, and stay those of ${imageVersion(pinned)}`,
      `remove '${key}', or replace these containers in 'containers',`,
    ),
  ];
}

function knownHole({ path, entry, app, readyMade, pinned }: Subject): readonly Problem[] {
  const [release, usual] = [app.image, pinned].map((image) => releaseIn(readyMade, image));
  const hole = release && holeOf(readyMade, release);
  if (!release || !usual || !hole) return [];
  const key = entry.image === undefined ? "version" : "image";
  const safe = isOlder(usual, hole.fixedIn) ? hole.fixedIn : usual;
  return [
    appWarning(
      path,
      key,
      `expected a version without a known vulnerability, got ${release.tag}; ${hole.text}`,
      `set ${nextStep(readyMade, release, safe, key)}`,
    ),
  ];
}

/** `version` has an effect and is safe, and the images of a ready-made application fit together. */
export const appVersions: Check = (settings) =>
  completeAppsOf(settings).flatMap((resolved): readonly Problem[] => {
    const { path, entry } = resolved;
    const { version, image, containers } = entry;
    const readyMade = entryOf(entry);
    if (isExternal(entry) || (version ?? image ?? containers) === undefined) return [];
    if (readyMade === undefined) {
      return version === undefined || image === undefined ? [] : [besideImage(path, version)];
    }
    const subject = {
      ...resolved,
      readyMade,
      pinned: readyMade.settings(factsOf(entry, settings)).image,
    };
    const refused = withoutEffect(subject);
    if (refused.length > 0) return refused;
    return [incompleteVersion, skew, unmovedDigests, knownHole].flatMap((check) => check(subject));
  });
