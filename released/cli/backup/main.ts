import { parseArgs } from "node:util";
import { FixableError } from "../../../config/base/fixableError";
import { messageOf } from "../../../config/base/messageOf";
import { optionWords, runAlias } from "../../../cli/commandLine/alias";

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
    if (more.length > 0) throw new Error(`unexpected argument, got '${more.join(" ")}'`);
    return { ...values, command };
  } catch (error) {
    throw new Error(`${messageOf(error)}\n${usage}`, { cause: error });
  }
}

function wordsOf(args: readonly string[]): readonly string[] {
  const { command = "", ...options } = parseArguments(args);
  const { stack, remote } = options;
  if (command === "list") return ["state", "backups", ...optionWords({ remote })];
  if (command === "backup")
    return ["state", "backup", ...optionWords({ stack, remote, all: !stack })];
  if (command !== "restore") throw new Error(`unknown command, got '${command}'\n${usage}`);
  if (!stack) throw new FixableError("--stack: missing", "--stack <name>");
  return ["state", "restore", ...optionWords(options)];
}

runAlias(wordsOf, { incomplete: 2 });
