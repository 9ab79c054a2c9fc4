import { parseArgs } from "node:util";
import { messageOf } from "../../config/messageOf";
import { exitCodes } from "../base/command/exitCodes";
import { PlanError } from "../deploy/guard/planError";
import { run } from "../commands/plan-guard/run";

/* Alias of `hybrid plan-guard`. Its exit code is 2 after any error. */

const usage = `usage: plan-guard [options] <plan.json, or - for standard input>
  --overrides <file>    YAML list of accepted violations, see docs/plan-guard.md
  --saved-plan <file>   the file that 'pulumi preview --save-plan' wrote in the same run
  --summary <file>      write the summary to this file as well, in Markdown`;

function parseArguments(args: readonly string[]) {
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
      throw new PlanError(`expected one plan, got ${positionals.join(", ") || "none"}`);
    }
    return { file, ...values };
  } catch (error) {
    throw new PlanError(`${messageOf(error)}\n${usage}`);
  }
}

try {
  const { file, "saved-plan": savedPlan, ...files } = parseArguments(process.argv.slice(2));
  process.exitCode = run({ args: [file], options: { ...files, savedPlan } });
} catch (error) {
  process.stderr.write(`plan-guard: ${messageOf(error)}\n`);
  process.exitCode = exitCodes.invalidInput;
}
