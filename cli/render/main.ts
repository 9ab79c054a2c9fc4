import { runMain } from "../shared/command";
import { useStoredPassphrase } from "../shared/passphrase";
import { run } from "./run";

/* Alias of `hybrid render`: `node start.js cli/render/main.ts [stack]`. */

runMain(() => {
  const [stack = "prod"] = process.argv.slice(2);
  useStoredPassphrase(stack);
  return run({ stack });
});
