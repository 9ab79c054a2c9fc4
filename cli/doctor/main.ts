import { parseArgs } from "node:util";
import { exitCodes } from "../base/command/exitCodes";
import { runMain } from "../base/command/runMain";
import { useStoredPassphrase } from "../stack/passphrase";
import { run } from "../commands/doctor/run";

/*
 * Alias of `hybrid doctor`: `node start.js cli/doctor/main.ts --stack <name> [--json] [--only <check>]…`. Its
 * exit code is 2 if a check could not run, and 3 for invalid arguments or an invalid stack file.
 */

async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      stack: { type: "string", default: "prod" },
      json: { type: "boolean", default: false },
      only: { type: "string", multiple: true, default: [] },
    },
  });
  useStoredPassphrase(values.stack);
  const code = await run({ directory: process.cwd(), stack: values.stack, options: values });
  return code === exitCodes.incomplete ? 2 : code;
}

runMain(main, () => 3);
