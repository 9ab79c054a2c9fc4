import { parseArgs } from "node:util";
import { messageOf } from "../../config/messageOf";
import { exitCodes } from "../base/command/exitCodes";
import { runMain } from "../base/command/runMain";
import { useStoredPassphrase } from "../stack/passphrase";
import { BackupError } from "../stack/bucket/backupError";
import { runBackup, runList, runRestore } from "../backups/state/run";

/* Alias of `hybrid state`. Its exit code is 2 if the preview after a restore shows changes. */

const usage = `usage: node start.js cli/backup/main.ts
  backup  [--stack <name>] [--remote <remote>]
  list    [--remote <remote>]
  restore --stack <name> --identity <file> [--at <time>] [--remote <remote>]
          [--replace] [--forget-pending]`;

function parseArguments(args: readonly string[]) {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        stack: { type: "string" },
        remote: { type: "string" },
        at: { type: "string" },
        identity: { type: "string" },
        replace: { type: "boolean" },
        "forget-pending": { type: "boolean" },
      },
    });
    const [command, ...more] = positionals;
    if (more.length > 0) throw new BackupError(`unexpected argument, got '${more.join(" ")}'`);
    return { ...values, command };
  } catch (error) {
    throw new BackupError(`${messageOf(error)}\n${usage}`);
  }
}

const commands = { backup: runBackup, list: runList, restore: runRestore };

runMain(async () => {
  const { command = "", stack = "", ...values } = parseArguments(process.argv.slice(2));
  const run = Object.entries(commands).find(([name]) => name === command)?.[1];
  if (run === undefined) throw new BackupError(`unknown command, got '${command}'\n${usage}`);
  useStoredPassphrase(stack);
  const options = { ...values, forgetPending: values["forget-pending"] ?? false };
  const code = await run({ directory: process.cwd(), stack, options });
  return code === exitCodes.incomplete ? 2 : code;
});
