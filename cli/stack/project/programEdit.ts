import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { isRecord, textOrEmpty, valueAt, valueAtPath } from "../../../base/values";
import type { Entries } from "../../../config/file/stackDocument";
import type { Path } from "../../../config/file/yamlText";
import { workerKeyName } from "../../../config/problems/workerPaths";

/* The difference between two settings as TypeScript, which the owner copies into the program. */

/** A value that is new, has changed, or without `value` is removed. */
interface Edit {
  readonly path: Path;
  readonly value: unknown;
  readonly isNew: boolean;
}

function editsBetween(before: unknown, after: unknown, path: Path): readonly Edit[] {
  if (isDeepStrictEqual(before, after)) return [];
  if (isRecord(before) && isRecord(after)) {
    return Object.keys({ ...before, ...after }).flatMap((key) =>
      editsBetween(valueAt(before, key), valueAt(after, key), [...path, key]),
    );
  }
  if (Array.isArray(before) && Array.isArray(after) && after.length >= before.length)
    return after.flatMap((entry, index) => editsBetween(before[index], entry, [...path, index]));
  return [{ path, value: after, isNew: before === undefined }];
}

/** A terminal does not get these characters. */
const invisible = /[\x7f-\x9f\p{Cf}]/gu;

const escaped = (letter: string): string => `\\u{${(letter.codePointAt(0) ?? 0).toString(16)}}`;

/** A value, or a property with its key, as lines that end in a comma. */
function codeOf(value: unknown, key: PropertyKey): readonly string[] {
  const name = typeof key === "string" ? `${JSON.stringify(key)}: ` : "";
  return `${name}${JSON.stringify(value, undefined, 2)}`
    .replaceAll(/^( *)"([a-z]\w*)":/gim, "$1$2:")
    .replaceAll(invisible, escaped)
    .replaceAll(/(?<![,[{])$/gm, ",")
    .split("\n");
}

/**
 * The lines that turn `before` into `after`. None if they are equal.
 *
 * @param workerCount how many of the last `nodes` of `before` are those of TalosNodes
 */
export function programEditLines(
  before: Entries,
  after: Entries,
  workerCount: number,
): readonly string[] {
  const all: readonly unknown[] = Array.isArray(before["nodes"]) ? before["nodes"] : [];
  const listedCount = all.length - workerCount;
  const cluster = { nodes: all.slice(0, listedCount), addedWorkers: all.slice(listedCount) };
  const nameOf = (path: Path): string => {
    const entry = valueAtPath(before, path.slice(0, 2));
    const name = textOrEmpty(valueAt(entry, "name") ?? valueAt(entry, "use"));
    // A program can compute a list, so an index alone may not lead to the entry.
    const hint = typeof path[1] === "number" && /^[\w-]+$/.test(name) ? ` (${name})` : "";
    const ofWorker = workerKeyName(cluster, z.core.toDotPath(path));
    return ofWorker ?? z.core.toDotPath(["settings", ...path]) + hint;
  };
  const headingOf = ({ path, value, isNew }: Edit): string => {
    if (value === undefined) return `// Remove ${nameOf(path)}.`;
    if (typeof path.at(-1) === "string") return `// Set in ${nameOf(path.slice(0, -1))}:`;
    return isNew ? `// Add to ${nameOf(path.slice(0, -1))}:` : `// Replace ${nameOf(path)} by:`;
  };
  return [...Map.groupBy(editsBetween(before, after, []), headingOf)].flatMap(
    ([heading, edits]) => [
      heading,
      ...edits.flatMap(({ path, value }) =>
        value === undefined ? [] : codeOf(value, path.at(-1) ?? ""),
      ),
    ],
  );
}
