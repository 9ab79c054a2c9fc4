import { createHash } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync } from "node:fs";
import { renameSync, rmSync, statSync } from "node:fs";
import path from "node:path";
import { cacheDirectory } from "../../../base/cacheDirectory";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { isChart, type Tool, toolSource } from "./recipes";

/* All projects of a user share the cache. An entry is a directory that appears complete, and never changes. */

const unfinished = ".new-";
const wheelMark = "-wheel-";
const dayMilliseconds = 86_400_000;

const filesIn = (directory: string): readonly string[] =>
  readdirSync(toolSource(directory), { recursive: true, encoding: "utf8" })
    .map((name) => path.join(directory, name))
    .filter((file) => !file.endsWith("_test.go") && statSync(toolSource(file)).isFile())
    .sort();

/** @param files those below `tools/go/` on which the content of the entry depends */
function entryName({ machine }: Tool, version: string, files: readonly string[]): string {
  const digest = createHash("sha256");
  for (const file of files) digest.update(readFileSync(toolSource(file)));
  const suffix = files.length > 0 ? [digest.digest("hex").slice(0, 8)] : [];
  return [version, machine.platform, machine.arch, ...suffix].join("-");
}

/** The directories that a tool can have in the cache. */
export interface CacheEntries {
  /** With its official release. None with `RELEASES=off`. */
  readonly released: string | undefined;
  /** With a build from its Go module, or the program of its wheel. */
  readonly built: string | undefined;
}

export function entriesOf(tool: Tool, env: NodeJS.ProcessEnv): CacheEntries {
  const { name, version, release, source, wheel, scripts = {} } = tool;
  const cache = path.join(cacheDirectory(env), "tools");
  const added = isChart(tool) ? filesIn(name) : Object.values(scripts);
  const released = path.join(cache, release.name, entryName(tool, version, added));
  return {
    released: env["RELEASES"] === "off" ? undefined : released,
    built: wheel
      ? path.join(
          cache,
          name,
          entryName(tool, `${version}${wheelMark}${wheel.sha256.slice(0, 8)}`, []),
        )
      : source &&
        path.join(cache, name, entryName(tool, `${version}-built`, filesIn(source.directory))),
  };
}

/** Whether a file is in this entry, or in the same entry of another cache: HOME may differ between two runs. */
export const isInEntry = (file: string | undefined, entry: string | undefined): boolean =>
  file !== undefined &&
  entry !== undefined &&
  path.dirname(file).endsWith(path.join(path.sep, ...entry.split(path.sep).slice(-2)));

/** Whether a program in the cache is a third party's copy. */
export const isFromWheel = (file: string | undefined): boolean =>
  file !== undefined && path.basename(path.dirname(file)).includes(wheelMark);

/** Creates a directory for one run, and removes those that killed runs have left. */
function workDirectory(parent: string): string {
  try {
    mkdirSync(parent, { recursive: true });
    for (const name of readdirSync(parent).filter((entry) => entry.startsWith(unfinished))) {
      const left = path.join(parent, name);
      const age = Date.now() - (statSync(left, { throwIfNoEntry: false })?.mtimeMs ?? Date.now());
      if (age > dayMilliseconds) rmSync(left, { recursive: true, force: true });
    }
    return mkdtempSync(path.join(parent, unfinished));
  } catch (error) {
    throw new FixableError(
      `the tool cache is not writable, got ${messageOf(error)}`,
      "set HYBRID_CACHE to a writable directory",
      { cause: error },
    );
  }
}

/** The files of a new entry go to `content`, and everything else to `scratch`. */
export type Directories = readonly [content: string, scratch: string];

/** Creates an entry atomically. Of two runs at once, the first one wins. */
export async function createEntry(
  entry: string,
  fill: (directories: Directories) => Promise<void>,
): Promise<void> {
  const scratch = workDirectory(path.dirname(entry));
  try {
    const content = path.join(scratch, "content");
    mkdirSync(content);
    await fill([content, scratch]);
    try {
      renameSync(content, entry);
    } catch (error) {
      if (!existsSync(entry)) throw error;
    }
  } finally {
    rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
  }
}
