import {
  existsSync,
  lstatSync,
  mkdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
} from "node:fs";
import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { entriesOf, isFromWheel, isInEntry } from "./cache";
import { copyChart, hasChart } from "./chart";
import type { Installation } from "./installation";
import { compatibleProgram } from "./ownPrograms";
import { isChart, type OwnProgram, programsOf, type Tool } from "./recipes";

const isPlainFile = (file: string): boolean =>
  lstatSync(file, { throwIfNoEntry: false })?.isFile() === true;

const targetOf = (file: string): string | undefined =>
  existsSync(file) && !isPlainFile(file) ? readlinkSync(file) : undefined;

/** Replaces a file atomically: the program may be running. */
function link(target: string, file: string): void {
  if (targetOf(file) === target) return;
  const temporary = `${file}.${crypto.randomUUID()}.new`;
  mkdirSync(path.dirname(file), { recursive: true });
  symlinkSync(target, temporary);
  renameSync(temporary, file);
}

/**
 * Makes a tool available in the project's `.tools`, unless the user's own is compatible. Its programs are links
 * into the cache, so the target of a link tells its version.
 *
 * @param replaces also plain files in `.tools/bin` and the chart, which otherwise stay as they are
 */
export async function install(
  tool: Tool,
  installation: Installation,
  { replaces = false } = {},
): Promise<void> {
  const { directory, env, interruption } = installation;
  interruption.throwIfAborted();
  const programs = programsOf(tool);
  const inBin = (program: string): string => path.join(directory, "bin", program);
  const isPresent = isChart(tool)
    ? hasChart(tool, directory)
    : programs.map(inBin).every(isPlainFile);
  if (isPresent && !replaces) return;

  const entries = entriesOf(tool, env);
  // The release of talosctl also serves as talos-config.
  const inEntry = (entry: string, program: string): string =>
    path.join(
      entry,
      entry === entries.released && !tool.release.members ? tool.release.name : program,
    );
  const candidates = [entries.released, entries.built].filter((entry) => entry !== undefined);
  const isLinkedTo = (entry: string): boolean =>
    programs.every((program) => isInEntry(targetOf(inBin(program)), entry));
  if (!isChart(tool) && candidates.some(isLinkedTo)) return;

  // A drill in this clone may have linked a third party's copy.
  if (!tool.wheel && isFromWheel(targetOf(inBin(tool.name)))) rmSync(inBin(tool.name));

  const usesOwn = async (own: OwnProgram | undefined): Promise<boolean> => {
    const file = own && (await compatibleProgram(own, installation));
    if (file === undefined) return false;
    if (own?.isLinked === true) link(file, inBin(tool.name));
    // An older version would hide the user's program.
    else for (const program of programs) rmSync(inBin(program), { force: true });
    return true;
  };
  const { own } = tool;
  if (await usesOwn(own)) return;

  let entry = candidates.find(existsSync);
  try {
    entry ??= await (await import("./obtain")).obtain(tool, entries, installation);
  } catch (error) {
    interruption.throwIfAborted();
    if (!own?.fallback || !(await usesOwn({ ...own, ...own.fallback }))) throw error;
    installation.progress.say(`warning: ${messageOf(error)}`);
    installation.progress.say(`warning: using your own ${own.name}: ${own.fallback.warning}`);
    return;
  }
  if (isChart(tool)) copyChart(tool, entry, directory);
  for (const program of programs) link(inEntry(entry, program), inBin(program));
}
