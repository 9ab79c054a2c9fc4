import { runMain } from "../base/command/runMain";
import { useStoredPassphrase } from "../stack/passphrase";
import { run } from "../commands/recover/run";

/* Alias of `hybrid recover`: `node start.js cli/recover/main.ts <stack>`. */

runMain(() => {
  const [stack] = process.argv.slice(2);
  if (stack === undefined) throw new Error("stack: missing. Fix: hybrid recover --stack <name>");
  useStoredPassphrase(stack);
  return run({ stack });
});
