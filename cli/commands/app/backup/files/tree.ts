import { posix } from "node:path";
import { text } from "node:stream/consumers";
import {
  copyDirectory,
  volumeDirectory,
} from "../../../../../platform/backups/components/snapshotScripts";
import { numberAt, textAt, tryParseJson } from "../../../../../base/json";
import { uniqueBy } from "../../../../../base/uniqueBy";
import type { Restic } from "./reader";

/* The files of a snapshot, by the paths that the application knows. */

/** A volume, a consistent copy, or a part of one. */
export interface Branch {
  /** In the application. */
  readonly path: string;
  /** In the snapshot. */
  readonly stored: string;
}

export interface SnapshotEntry extends Branch {
  /** `file`, `dir`, `symlink`, or that of a special file. */
  readonly type: string;
  readonly sizeBytes: number;
  readonly mode: number;
  readonly time: Date;
}

export const isWithin = (file: string, folder: string): boolean =>
  `${file}/`.startsWith(posix.join(folder, "/"));

export const volumeBranch = (claim: string, path: string): Branch => ({
  path,
  stored: `${volumeDirectory}/${claim}`,
});

/** A branch and all below it. */
export async function* entriesOf(
  restic: Restic,
  id: string,
  branch: Branch,
): AsyncGenerator<SnapshotEntry> {
  const decoder = new TextDecoder();
  let rest = "";
  for await (const chunk of restic("ls", "--json", "--recursive", id, branch.stored)) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split("\n");
    rest = lines.pop() ?? "";
    for (const node of lines.map((line) => tryParseJson(line))) {
      const stored = textAt(node, "path");
      if (!isWithin(stored, branch.stored)) continue;
      yield {
        stored,
        path: posix.resolve(branch.path, `.${stored.slice(branch.stored.length)}`),
        type: textAt(node, "type"),
        sizeBytes: numberAt(node, "size"),
        mode: numberAt(node, "mode") & 0o777,
        time: new Date(Date.parse(textAt(node, "mtime")) || 0),
      };
    }
  }
}

/** The consistent copies, each at the path of its original. */
async function copiesOf(
  restic: Restic,
  id: string,
  volumes: readonly Branch[],
): Promise<readonly Branch[]> {
  const index = `${copyDirectory}/index`;
  if (!(await text(restic("ls", id, index))).split("\n").includes(index)) return [];
  return (await text(restic("dump", id, index))).split("\n").flatMap((line) => {
    const [, copy = "", original = ""] = /^([\w-]+) (\/.*)/s.exec(line) ?? [];
    const volume = volumes.find(({ stored }) => isWithin(posix.normalize(original), stored));
    if (volume === undefined) return [];
    const path = posix.join(volume.path, posix.relative(volume.stored, original));
    return { path, stored: `${copyDirectory}/${copy}/${posix.basename(original)}` };
  });
}

/** What makes up a path: its part of the nearest branch above it, then the branches below it. */
export async function branchesOf(
  restic: Restic,
  id: string,
  volumes: readonly Branch[],
  path: string,
): Promise<readonly Branch[]> {
  const all = [...volumes, ...(await copiesOf(restic, id, volumes))];
  // The copy of a whole volume takes its place.
  const sorted = uniqueBy(all, (branch) => branch.path).toSorted(
    (first, second) => first.path.length - second.path.length,
  );
  const above = sorted.findLast((branch) => isWithin(path, branch.path));
  return [
    ...(above
      ? [{ path, stored: posix.join(above.stored, posix.relative(above.path, path)) }]
      : []),
    ...sorted.filter((branch) => branch !== above && isWithin(branch.path, path)),
  ];
}
