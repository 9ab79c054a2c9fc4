import { existsSync, rmSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { program } from "../../../base/root";
import { stackNames } from "../../../base/pulumi/stackNames";
import { replaceFile } from "../../../base/replaceFile";
import { readSheet } from "../../backups/sheet/readSheet";
import { sheetFile } from "../../backups/sheet/sheet";
import { isOlderThanRunning } from "../../backups/state/runningRelease";
import {
  fetchArchive,
  finishFetch,
  writeFetchedProject,
  writeKeys,
} from "../../backups/state/fetchProject";
import { hybridSource } from "../../backups/state/hybridSource";
import { moveLocalRemote } from "../../backups/state/restoreProject";
import { UsageError } from "../../base/command/exitCodes";
import { maximumTime } from "../../base/time";
import { refuseOtherProject } from "../../deploy/interview/project";
import { installArguments } from "../../stack/project/npmrc";
import { selectStack } from "../../stack/selectStack";
import type { RestoreInvocation } from "./context";

/** It exists from the first file of a backup until its packages are installed. */
const markerOf = (directory: string): string => path.join(directory, ".tools", "restore-fetches");

/** Names the stack for the process that continues after the installation. */
const fetchedVariable = "HYBRID_FETCHED_STACK";

/** `npm ci` would first delete this command, which a killed run needs again. */
async function installPackages(
  { directory, interruption, progress, run }: RestoreInvocation,
  stack: string,
): Promise<void> {
  const { code, output } = await progress.phase("installing the packages", () =>
    run("npm", [...installArguments(directory), "--no-audit", "--no-fund"], {
      cwd: directory,
      signal: interruption,
    }),
  );
  if (code !== 0) {
    throw new FixableError(
      `${output.trim()}\n'npm install' failed`,
      `correct this, such as a setting in .npmrc, then run the command again. With the argument ${path.relative(directory, sheetFile(directory, stack))}, it does not ask for the sheet`,
    );
  }
}

/** Repeats the command line where it was typed: the backup can have another release of hybrid. @returns its exit code */
export async function continueInProject(
  { directory, terminal, run }: RestoreInvocation,
  stack: string,
): Promise<number> {
  const { code } = await run(
    process.execPath,
    [...program("cli/main.ts"), ...process.argv.slice(2)],
    {
      cwd: directory,
      env: { ...process.env, [fetchedVariable]: stack },
      stdio: "inherit",
      // A terminal sends Ctrl-C to both processes.
      ...(!terminal.isInteractive && { interrupts: "program" }),
    },
  );
  return code;
}

/** Fetches the project, unless the folder has it. Nothing of a backup is written before it is authenticated. */
export async function ensureProject(
  invocation: RestoreInvocation,
): Promise<{ readonly stack: string; readonly hasNewPackages?: boolean }> {
  const {
    directory,
    args: [file],
    options,
  } = invocation;
  const fetched = process.env[fetchedVariable];
  if (fetched) return { stack: fetched };
  const marker = markerOf(directory);
  const wasStarted = existsSync(marker);
  const replaces = options.replace || wasStarted;
  const isComplete = !replaces && existsSync(path.join(directory, "Pulumi.yaml"));
  if (isComplete && file === undefined) return { stack: selectStack(directory, options.stack) };

  const sheet = await readSheet(invocation.terminal, file);
  const { stack } = sheet;
  if ((options.stack ?? stack) !== stack) {
    throw new UsageError(
      `--stack: the sheet is that of "${stack}", got "${options.stack}"`,
      "remove the option",
    );
  }
  refuseOtherProject(directory, sheet.project);
  await invocation.prepare({ tools: ["rclone"] });
  // Its fixes name `hybrid state fetch`: the `--at` of this command sets only the data back.
  const archive = await fetchArchive(invocation, { sheet, at: maximumTime, file });
  invocation.terminal.print(`the backup of ${archive.time.toISOString()} is authentic`);
  if (isComplete && stackNames(directory).includes(stack)) {
    writeKeys(invocation, sheet);
    await finishFetch(invocation, sheet);
    return { stack };
  }
  const { content } = archive;
  const hasNewPackages = content?.hybrid.isClone === false && "package-lock.json" in content.files;
  const { version, source, isClone } = hybridSource(directory);
  if (hasNewPackages && isOlderThanRunning(archive) && source === "" && !isClone) {
    throw new UsageError(
      `package.json: lacks hybrid, so the backup would install ${content.hybrid.version} in place of ${version}. Nothing was changed`,
      "install the release that you want into this folder (docs/operate/updates.md#the-package), and run its command",
    );
  }
  const beforeWriting = (): void => {
    replaceFile(marker, "");
  };
  writeFetchedProject(invocation, archive, {
    sheet,
    replaces,
    keepsNpmrc: wasStarted,
    beforeWriting,
  });
  if (options.replace)
    invocation.terminal.print("Omit --replace from now on: it would overwrite your edits.");
  moveLocalRemote(directory);
  await finishFetch(invocation, sheet);
  if (hasNewPackages) await installPackages(invocation, stack);
  rmSync(marker);
  return { stack, hasNewPackages };
}
