import { parseArgs } from "node:util";
import { optionWords, runAlias } from "../../../cli/commandLine/alias";

/* Alias of `hybrid upgrade`: `node start.js cli/upgrade/main.ts [option…] [stack]`. */

const flag = { type: "boolean" } as const;

runAlias((args) => {
  const options = { yes: flag, gpu: flag, abandon: flag, verbose: flag };
  const { values, positionals } = parseArgs({ args, options, allowPositionals: true });
  return ["upgrade", ...optionWords({ ...values, stack: positionals[0] ?? "prod" })];
});
