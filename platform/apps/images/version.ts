import { readyMadeEntries } from "../../readyMade/entries";
import type { ReadyMade } from "../../readyMade/entry";
import { tagOf } from "../../../base/versions";
import type { App } from "../model/app";
import { repositoryOf } from "./imageName";

/* The version of an application, as its owner reads and writes it. */

/** `v` before a number, or `git-` before a commit. */
export const tagPrefix = /^(v(?=\d)|git-(?=[0-9a-f]{7}))/;

/** The version in a tag of a ready-made application: `1.27.3` for `v1.27.3` and `1.27.3-rootless`. */
export function versionInTag(tag: string, { tagSuffix }: Pick<ReadyMade, "tagSuffix">): string {
  const bare = tagSuffix && tag.endsWith(tagSuffix) ? tag.slice(0, -tagSuffix.length) : tag;
  return bare.replace(tagPrefix, "");
}

/**
 * The version to display for an image: its tag, or else the start of its digest. The tag of a ready-made
 * application loses its prefix and suffix.
 */
export function imageVersion(image: string): string {
  const tag = tagOf(image);
  if (tag === "" || tag === "latest") return /@(sha256:[0-9a-f]{12})/.exec(image)?.[1] ?? "latest";
  const repository = repositoryOf(image);
  const entry = Object.values<ReadyMade>(readyMadeEntries).find(({ repositories }) =>
    repositories.includes(repository),
  );
  return entry === undefined ? tag : versionInTag(tag, entry);
}

/** The version to display for a resolved application. Undefined with `workloads: external`. */
export const versionOf = ({ image }: Pick<App, "image">): string | undefined =>
  image === "" ? undefined : imageVersion(image);
