import { readSheet } from "../../backups/sheet/readSheet";
import { restoreSteps } from "../../backups/sheet/sheet";
import { fetchArchive, finishFetch, writeFetchedProject } from "../../backups/state/fetchProject";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { parseTime } from "../../base/time";
import type { Invocation } from "../../stack/command";
import { installCommand } from "../../stack/project/npmrc";

export async function run(
  invocation: Invocation<{ readonly at: string | undefined; readonly replace: boolean }>,
): Promise<number> {
  const { args, options, terminal } = invocation;
  const [file] = args;
  const at = parseTime(options.at);
  if (!(at instanceof Date)) throw new UsageError(at.problem);
  const sheet = await readSheet(terminal, file);
  const archive = await fetchArchive(invocation, { sheet, at, file });
  const time = archive.time.toISOString();
  const { version = "", isClone = false } = archive.content?.hybrid ?? {};
  terminal.print(`the backup of ${time} is authentic; hybrid ${version} has created it`);
  writeFetchedProject(invocation, archive, { sheet, replaces: options.replace });
  await finishFetch(invocation, sheet);
  const steps = [
    ...(isClone ? [] : [installCommand(invocation.directory)]),
    ...restoreSteps(sheet),
  ];
  const when = options.at === undefined ? "" : ` --at ${time}`;
  terminal.print(`To restore the state:\n  ${steps.join("\n  ")}${when}`);
  return exitCodes.success;
}
