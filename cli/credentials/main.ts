import { runMain } from "../base/command/runMain";
import { useStoredPassphrase } from "../stack/passphrase";
import { run } from "../commands/credentials/run";

/* Alias of `hybrid credentials`: `node start.js cli/credentials/main.ts [stack]`. */

runMain(() => {
  const [stack = "prod"] = process.argv.slice(2);
  useStoredPassphrase(stack);
  return run({ stack });
});
