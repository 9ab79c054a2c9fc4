import type { EntrySettings, ReadyMade } from "../../readyMade/entry";
import { tagOf } from "../../../base/versions";
import { repositoryOf } from "./imageName";
import { tagPrefix, versionInTag } from "./version";

/* The images of a ready-made application for the owner's `version` or `image`. */

/** A pinned image in another version. The tag keeps its prefix and suffix, also if the owner writes them. */
export function imageInVersion(entry: ReadyMade, pinned: string, written: string): string {
  const version = versionInTag(written, entry);
  const [prefix = ""] = tagPrefix.exec(tagOf(pinned)) ?? [];
  // A name such as `release` has no prefix.
  const start = tagPrefix.test(prefix + version) ? prefix : "";
  return `${repositoryOf(pinned)}:${start}${version}${entry.tagSuffix ?? ""}`;
}

/** The version of an image of the pinned repository. The tags of another repository can mean anything. */
export function versionOfOwnImage(pinned: string, image: string): string | undefined {
  const tag = tagOf(image);
  const isVersion = repositoryOf(image) === repositoryOf(pinned) && !["", "latest"].includes(tag);
  return isVersion ? tag : undefined;
}

interface Container {
  readonly name: string;
  readonly image: string;
}

/** @param own can have invalid values */
export function withOwnVersion(
  entry: ReadyMade,
  settings: EntrySettings,
  own: { readonly version?: unknown; readonly image?: unknown },
): EntrySettings {
  const ofImage =
    typeof own.image === "string" ? versionOfOwnImage(settings.image, own.image) : undefined;
  const version = typeof own.version === "string" ? own.version : ofImage;
  if (version === undefined) return settings;
  const inVersion = <Holder extends Pick<Container, "image">>(holder: Holder): Holder => ({
    ...holder,
    image: imageInVersion(entry, holder.image, version),
  });
  const containers = (settings["containers"] as readonly Container[] | undefined)?.map(
    (container) =>
      entry.releasedTogether?.includes(container.name) ? inVersion(container) : container,
  );
  return { ...inVersion(settings), ...(containers && { containers }) };
}
