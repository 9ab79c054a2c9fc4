import type { ReadyMade } from "../../readyMade/entry";
import { appSchema } from "../section";
import { cleanForm } from "../../../config/sections/values/cleanForm";
import type { ReadState } from "../../../base/pulumi/cli";
import { editFix, textFix } from "../../../config/problems/fix";
import { type JsonObject, textAt } from "../../../base/json";
import { entryOf, factsOf } from "../model/readyMadeSettings";
import type { Problem } from "../../../config/problems/problem";
import { isRecord } from "../../../base/values";
import { imagesIn } from "./images";
import { isExternal } from "../model/external";
import { imageInVersion } from "../images/ownVersion";
import type { Release } from "../images/tags";
import {
  holeOf,
  isOlder,
  keptRelease,
  nextStep,
  releaseIn,
  skippedStop,
} from "../images/updatePath";

/* Only the state tells a new application, which gets the pinned version, from one whose data is of another. */

interface Subject {
  readonly index: number;
  readonly name: string;
  readonly entry: ReadyMade;
  /** The key with which the owner chooses the version, if any. */
  readonly key: "version" | "image" | undefined;
  /** The image that the stack file alone gives it. */
  readonly image: string;
}

/** @param apps can have invalid values */
const subjectsOf = (apps: readonly unknown[]): readonly Subject[] =>
  apps.flatMap((given, index): readonly Subject[] => {
    const own = cleanForm(appSchema, given);
    const entry = entryOf(own);
    if (entry === undefined || !isRecord(own) || isExternal(own)) return [];
    const facts = factsOf(own, {});
    const pinned = entry.settings(facts).image;
    const key = (["image", "version"] as const).find((name) => (own[name] ?? null) !== null);
    if (key === undefined) return [{ index, name: facts.name, entry, key, image: pinned }];
    const written = String(own[key]);
    const image = key === "image" ? written : imageInVersion(entry, pinned, written);
    return entry.requiredStops ? [{ index, name: facts.name, entry, key, image }] : [];
  });

function keptWarning({ index, name, entry }: Subject, kept: Release, pinned: Release): Problem {
  const stop = skippedStop(entry, kept, pinned);
  const isAhead = isOlder(pinned, kept);
  const obstacle =
    stop === undefined
      ? `${pinned.tag} is a new major version`
      : `the update to ${pinned.tag} must stop at ${stop.tag}`;
  const reason = isAhead ? `this release of hybrid has the older ${pinned.tag}` : obstacle;
  const hole = holeOf(entry, kept);
  return {
    path: `apps[${index}].version`,
    message: `'${name}' keeps version ${kept.tag}, because ${reason}${hole ? `. It is not safe: ${hole.text}` : ""}`,
    ...editFix(
      isAhead
        ? `add 'version: "${kept.tag}"' or, if that version has never started, 'version: "${pinned.tag}"' at hybrid:apps[${index}]`
        : `after reading docs/operate/updates.md#major-versions, add ${nextStep(entry, kept, pinned)} at hybrid:apps[${index}]`,
    ),
    isWarning: true,
  };
}

function restoredWarning({ index, name, entry }: Subject, kept: Release, pinned: Release): Problem {
  const hole = holeOf(entry, kept);
  return {
    path: `apps[${index}].version`,
    message: `'${name}' is restored in version ${kept.tag}, that of its backup${hole ? `. It is not safe: ${hole.text}` : ""}`,
    ...textFix(`after the restore, 'hybrid up' updates it to ${pinned.tag}`),
    isWarning: true,
  };
}

function stopWarning({ index, entry, key }: Subject, from: Release, to: Release): Problem[] {
  const stop = skippedStop(entry, from, to);
  if (stop === undefined) return [];
  return [
    {
      path: `apps[${index}].${key}`,
      message: `expected the required stop ${stop.tag} after the deployed ${from.tag}, got ${to.tag}; ${entry.title} cannot skip it`,
      ...editFix(`first set ${nextStep(entry, from, to, key)} at hybrid:apps[${index}]`),
      isWarning: true,
    },
  ];
}

const unreadable: Problem = {
  path: "apps",
  message:
    "expected the deployed versions of the ready-made applications, got none: 'pulumi stack export' fails",
  ...textFix("run 'pulumi stack export' to see the cause, or give each of them a 'version'"),
};

interface KeptVersions<Entry> {
  readonly apps: readonly Entry[];
  /** The values that were added, by path. */
  readonly kept: readonly { readonly path: string; readonly value: string }[];
  /** A warning for each, and for a version of the owner that skips a stop. An error if the state cannot be read. */
  readonly problems: readonly Problem[];
}

/**
 * Adds `version` to each deployed ready-made application that the pinned one would take across a major version or a
 * required stop. It reads the state only if an entry depends on it.
 *
 * @param restored by application, the image that has written its backups. A restore keeps exactly that version
 */
export function withKeptVersions<Entry>(
  apps: readonly Entry[],
  readState: ReadState,
  restored: JsonObject = {},
): KeptVersions<Entry> {
  const subjects = subjectsOf(apps);
  const resources = subjects.length === 0 ? [] : readState();
  if (resources === undefined) {
    const isNeeded = subjects.some(({ key }) => key === undefined);
    return { apps, kept: [], problems: isNeeded ? [unreadable] : [] };
  }
  const deployed = imagesIn(resources);
  const versions = new Map<number, string>();
  const problems = subjects.flatMap((subject) => {
    const { index, name, entry, key, image } = subject;
    const ofBackup = textAt(restored, name);
    const running = ofBackup || (deployed.get(name)?.get(name) ?? "");
    const [from, to] = [running, image].map((reference) => releaseIn(entry, reference));
    if (from === undefined || to === undefined) return [];
    if (key !== undefined) return stopWarning(subject, from, to);
    const isKept = keptRelease(entry, image, running) !== undefined;
    if (!isKept && (ofBackup === "" || from.tag === to.tag)) return [];
    versions.set(index, from.tag);
    return [(isKept ? keptWarning : restoredWarning)(subject, from, to)];
  });
  return {
    apps: apps.map((app, index) =>
      versions.has(index) ? { ...app, version: versions.get(index) } : app,
    ),
    kept: [...versions].map(([index, value]) => ({ path: `apps[${index}].version`, value })),
    problems,
  };
}
