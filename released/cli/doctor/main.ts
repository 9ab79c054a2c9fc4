import { parseArgs } from "node:util";
import { optionWords, runAlias } from "../../../cli/commandLine/alias";

/*
 * Alias of `hybrid doctor`: `node start.js cli/doctor/main.ts --stack <name> [--json] [--only <check>]…`. Its
 * exit code is 2 if a check could not run, and 3 for invalid arguments or an invalid stack file.
 */

const options = {
  stack: { type: "string", default: "prod" },
  json: { type: "boolean" },
  only: { type: "string", multiple: true },
} as const;

runAlias((args) => ["doctor", ...optionWords(parseArgs({ args, options }).values)], {
  incomplete: 2,
  errorCode: () => 3,
});
