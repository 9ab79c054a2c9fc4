import { existsSync } from "node:fs";
import path from "node:path";
import { recordSheet } from "../../backups/sheet/record";
import { formatSheet, sheetFile } from "../../backups/sheet/sheet";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { createKeysFolder, privateMode } from "../../stack/keysFolder";
import { identityFile } from "../../stack/passphrase";
import { collectSheet } from "../../backups/sheet/collect";
import { replaceFile } from "../../../base/replaceFile";

export async function run(
  invocation: Invocation<{ readonly save: boolean; readonly identity: string | undefined }>,
): Promise<number> {
  const { directory, stack, options, terminal } = invocation;
  if (!options.save && !terminal.streams.stdout.isTTY) {
    throw new UsageError(
      "the sheet gives full control, so it goes only to a terminal or to keys/",
      `hybrid sheet --stack ${stack} --save`,
    );
  }
  const { identity = identityFile(directory) } = options;
  if (options.identity !== undefined && !existsSync(identity)) {
    throw new UsageError(
      `--identity: expected an existing file, got "${identity}"`,
      "correct the path",
    );
  }
  const { sheet, warnings } = await collectSheet(invocation, identity);
  const file = sheetFile(directory, stack);
  // A restore takes its access to the backups from a stored sheet, so none may stay behind.
  if (options.save || existsSync(file)) {
    createKeysFolder(directory);
    replaceFile(file, formatSheet(sheet), privateMode);
  }
  if (options.save) {
    terminal.print(
      `${path.relative(directory, file)}: written. It gives full control of the cluster. Print it, or copy it to a password manager.`,
    );
  } else terminal.streams.stdout.write(formatSheet(sheet));
  await recordSheet(invocation);
  for (const warning of warnings) terminal.warn(warning);
  return exitCodes.success;
}
