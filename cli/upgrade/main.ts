import { parseArgs } from "node:util";
import { command } from "../base/command/runMain";
import { useStoredPassphrase } from "../stack/passphrase";
import { run } from "../commands/upgrade/run";

/* Alias of `hybrid upgrade`: `node start.js cli/upgrade/main.ts [option…] [stack]`. */

const flag = { type: "boolean", default: false } as const;

command((interruption) => {
  const options = { yes: flag, gpu: flag, abandon: flag, verbose: flag };
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const [stack = "prod"] = positionals;
  useStoredPassphrase(stack);
  return run({ stack, options: values, interruption });
});
