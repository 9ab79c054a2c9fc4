import { existsSync } from "node:fs";
import { refuseMisreadValues } from "../../config/rewriteGuard";
import { printWarning } from "../../config/stackSettings";
import { runMain } from "../shared/command";
import { RecoveryError } from "./engine";
import { recoverStack } from "./recoverStack";

/*
 * `make recover`, or `node start.js cli/recover/main.ts <stack>`: makes a stack usable after a killed run, or with
 * an outdated state. Exit code 1: an error, or resources that could not be checked.
 */

runMain(() => {
  const [stack] = process.argv.slice(2);
  if (stack === undefined) {
    throw new RecoveryError("stack: missing. Fix: make recover STACK=<name>");
  }
  const file = `Pulumi.${stack}.yaml`;
  if (existsSync(file)) refuseMisreadValues(file, stack, printWarning);
  return recoverStack(stack, (line) => void process.stdout.write(`${line}\n`));
});
