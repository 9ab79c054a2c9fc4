import { parseArgs } from "node:util";
import { messageOf } from "../../../config/base/messageOf";
import { exitCodes } from "../../../cli/base/command/exitCodes";
import { optionWords, runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid plan-guard`. Its exit code is 2 after any error. */

const usage = `usage: plan-guard [options] <plan.json, or - for standard input>
  --overrides <file>    YAML list of accepted violations, see docs/pulumi/plan-guard.md
  --saved-plan <file>   the file that 'pulumi preview --save-plan' wrote in the same run
  --summary <file>      write the summary to this file as well, in Markdown`;

function wordsOf(args: readonly string[]): readonly string[] {
  try {
    const { values, positionals } = parseArgs({
      args: [...args],
      allowPositionals: true,
      options: {
        overrides: { type: "string" },
        "saved-plan": { type: "string" },
        summary: { type: "string" },
      },
    });
    const [file] = positionals;
    if (file === undefined || positionals.length > 1) {
      throw new Error(`expected one plan, got ${positionals.join(", ") || "none"}`);
    }
    return ["plan-guard", ...optionWords(values), "--", file];
  } catch (error) {
    throw new Error(`${messageOf(error)}\n${usage}`, { cause: error });
  }
}

runAlias(wordsOf, { prefix: "plan-guard: ", errorCode: () => exitCodes.invalidInput });
