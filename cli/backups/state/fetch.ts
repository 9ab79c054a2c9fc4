import { existsSync } from "node:fs";
import path from "node:path";
import type { Invocation } from "../../stack/command";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { readSheet } from "../sheet/readSheet";
import { recordSheet } from "../sheet/record";
import { restoreSteps } from "../sheet/sheet";
import { stackSettings } from "./destinations";
import { fetchArchive, writeProject } from "./fetchProject";
import { parseTime } from "../../base/time";
import { localRemote } from "./settings";

const log = (line: string): void => void process.stdout.write(`${line}\n`);

/** `hybrid init` has written a folder of the lost machine into `backup.yaml`. */
export async function warnOfLostFolder(directory: string, stack: string): Promise<void> {
  const { remote = "" } = await stackSettings(directory, stack, "list").catch(() => ({
    remote: "",
  }));
  if (!path.isAbsolute(remote) || remote === localRemote(directory) || existsSync(remote)) return;
  log(`warning: backup.yaml: remote: this machine has no folder ${remote}. Fix: remove the line`);
}

export async function run({
  directory,
  args: [file],
  options,
}: Invocation<{ readonly at: string | undefined; readonly replace: boolean }>): Promise<number> {
  const at = parseTime(options.at);
  if (!(at instanceof Date)) throw new UsageError(at.problem);
  const sheet = await readSheet(file);
  const archive = await fetchArchive({ sheet, at, file }, log);
  const time = archive.time.toISOString();
  const { version = "", isClone = false } = archive.content?.hybrid ?? {};
  log(`the backup of ${time} is authentic; hybrid ${version} has created it`);
  writeProject(archive, { sheet, replaces: options.replace }, { directory, log });
  // The doctor only asks for a new sheet if this fails.
  await recordSheet(directory, sheet.stack).catch(() => undefined);
  await warnOfLostFolder(directory, sheet.stack);
  const steps = [...(isClone ? [] : ["npm ci"]), ...restoreSteps(sheet)];
  const when = options.at === undefined ? "" : ` --at ${time}`;
  log(`To restore the state:\n  ${steps.join("\n  ")}${when}`);
  return exitCodes.success;
}
