import { images } from "../../catalog/images";
import type { ReadyMade } from "./entry";

/* Keeps an owner's files on a share out of the directories that a program cleans. */

/** At the top of a share. It has an empty file for each application that has started there. No backup has it. */
export const marksDirectory = ".hybrid-share";

/** What file systems, a NAS, its clients and the cluster put into an empty directory. */
export const systemFiles: readonly string[] = [
  "lost+found",
  "@eaDir",
  "#recycle",
  "@Recycle",
  ".DS_Store",
  marksDirectory,
];

/** The same as an expression of `find`. */
export const isSystemFile = systemFiles.map((name) => `-name '${name}'`).join(" -o ");

export const isWithin = (path: string, directory: string): boolean =>
  `${path}/`.startsWith(`${directory}/`);

/** The parts of a mount that the program cleans. */
export const cleanedPartsOf = (entry: ReadyMade, mount: string): readonly string[] =>
  (entry.cleans?.directories ?? []).flatMap((directory) => {
    if (isWithin(mount, directory)) return [mount];
    return isWithin(directory, mount) ? [directory] : [];
  });

/** The setup step that stops a first start which would delete files in these parts. */
export function foreignFilesStep(entry: ReadyMade, parts: readonly string[]): object | undefined {
  if (entry.cleans === undefined || parts.length === 0) return undefined;
  const script = `[ ! -e "${entry.cleans.startedMark}" ] || exit 0
set -- ${parts.join(" ")}
for directory; do
  [ -d "$directory" ] || continue
  found=$(find "$directory/" ${systemFiles.map((name) => `-name '${name}' -prune -o`).join(" ")} ! -type d -print -quit) || {
    echo "$directory: expected a readable directory, got the error above. Fix: let user $(id -u) read it, or name an empty directory in 'shared'" >&2
    exit 1
  }
  [ -n "$found" ] || continue
  echo "$directory: expected no files before the first start, got $found; ${entry.title} would delete them. Fix: name an empty directory in 'shared'" >&2
  exit 1
done`;
  return { name: "foreign-files", image: images.busybox, script, memoryLimitMiB: 64 };
}
