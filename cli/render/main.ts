import { runMain } from "../base/command/runMain";
import { useStoredPassphrase } from "../stack/passphrase";
import { run } from "../commands/render/run";

/* Alias of `hybrid render`: `node start.js cli/render/main.ts [stack]`. */

runMain(() => {
  const [stack = "prod"] = process.argv.slice(2);
  useStoredPassphrase(stack);
  return run({ stack });
});
