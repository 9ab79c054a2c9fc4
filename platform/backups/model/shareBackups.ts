import { posix } from "node:path";
import { isWithin } from "../../readyMade/foreignFiles";
import { mediaApplications, mediaMount, sharedMedia } from "../../readyMade/media";
import type { Settings } from "../../../config/sections/settings";
import type { AnyShare } from "../../../config/sections/sharedStorage";
import { appsIn, resolvedAppsOf } from "../../apps/model/resolved";
import {
  directoryIn,
  distinctExports,
  exportsOf,
  wantsBackup,
} from "../../../config/model/storage/shares";
import { inheritedBackupsOf, sharedDirectoriesOf } from "../../apps/model/sharedDirectories";
import { savedClaimName } from "../../../config/model/storage/sharedVolume";
import { isSkippedBy, skipPatterns } from "./skipPatterns";

/* What is backed up of each share. Without the key `backup`, that is all but its media library and what has another backup. */

/** A directory that an application mounts. */
interface Use {
  readonly directory: string;
  /** `own` has the backup of the volume that it replaces, and `skipped` is in `skipBackup`. */
  readonly kind: "files" | "media" | "own" | "skipped";
}

function usesOf(share: AnyShare, settings: Settings): readonly Use[] {
  return resolvedAppsOf(settings).flatMap(({ entry, app }) => {
    const own = inheritedBackupsOf(app, settings).map(({ mountPath }) => mountPath);
    const kindOf = (mountPath: string): Use["kind"] => {
      if (own.includes(mountPath)) return "own";
      if (app.skipBackup?.includes(mountPath)) return "skipped";
      const isMedia = mediaApplications.includes(entry.use ?? "");
      return isMedia && isWithin(mountPath, mediaMount) ? "media" : "files";
    };
    return sharedDirectoriesOf(app, settings)
      .filter(({ storage }) => storage && !storage.readOnly)
      .filter(({ storage = {} }) => savedClaimName(storage) === savedClaimName(share))
      .map(({ mountPath, directory }) => ({
        directory: posix.join(directory, "."),
        kind: kindOf(mountPath),
      }));
  });
}

const directoriesOf = (uses: readonly Use[], kind: Use["kind"]): readonly string[] => [
  ...new Set(uses.filter((use) => use.kind === kind).map(({ directory }) => directory)),
];

/** A directory in which another application writes stays in the backup, unless it is the ready-made media directory. */
function isLeftOut({ directory, kind }: Use, written: readonly string[]): boolean {
  if (kind === "own" || kind === "files") return kind === "own";
  if (kind === "media" && isWithin(directory, sharedMedia[mediaMount])) return true;
  return !written.some((other) => isWithin(other, directory));
}

/** A share with a backup under the name `shares`. */
export interface SavedShare extends AnyShare {
  /** The result of `skipPatterns`. */
  readonly skips: string;
}

function backupOf(share: AnyShare, settings: Settings): readonly SavedShare[] {
  if (share.backup === true) return [{ ...share, skips: "" }];
  const uses = usesOf(share, settings);
  const written = directoriesOf(uses, "files");
  const skipped = uses.filter((use) => isLeftOut(use, written)).map(({ directory }) => directory);
  const hasNoRest =
    directoriesOf(uses, "own").includes(".") || (skipped.includes(".") && written.length === 0);
  return hasNoRest ? [] : [{ ...share, skips: skipPatterns(skipped, written) }];
}

export const savedExportsOf = (settings: Settings): readonly SavedShare[] =>
  distinctExports(
    exportsOf(settings)
      .filter(wantsBackup)
      // Of two entries for one export, the last one counts.
      .toSorted((left, right) => Number(left.backup === true) - Number(right.backup === true)),
  ).flatMap((share) => backupOf(share, settings));

/** Whether the backup of its share has a directory. */
export const isInShareBackup = (settings: Settings, share: AnyShare, directory: string): boolean =>
  savedExportsOf(settings).some(
    (saved) =>
      savedClaimName(saved) === savedClaimName(share) &&
      !isSkippedBy(saved.skips, posix.join(directory, ".")),
  );

/** The directories of a share that are a media library, and so have no backup. */
export const unsavedLibrariesOf = (share: AnyShare, settings: Settings): readonly AnyShare[] => {
  const uses = usesOf(share, settings);
  return directoriesOf(uses, "media")
    .filter((directory) => !isInShareBackup(settings, share, directory))
    .filter(() => !directoriesOf(uses, "own").includes("."))
    .map((directory) => directoryIn(share, directory));
};

/** All that the stack file has backed up of its shares. Each has a claim of its own. */
export const savedDirectoriesOf = (settings: Settings): readonly AnyShare[] => [
  ...savedExportsOf(settings),
  ...appsIn(settings).flatMap((app) => inheritedBackupsOf(app, settings)),
];
