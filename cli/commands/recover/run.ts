import { existsSync } from "node:fs";
import { refuseMisreadValues } from "../../../config/rewriteGuard";
import { printWarning } from "../../../config/stackSettings";
import type { Invocation } from "../../stack/command";
import { recoverStack } from "./recoverStack";

export function run({ stack }: Pick<Invocation, "stack">): Promise<number> {
  const file = `Pulumi.${stack}.yaml`;
  if (existsSync(file)) refuseMisreadValues(file, stack, printWarning);
  return recoverStack(stack, (line) => void process.stdout.write(`${line}\n`));
}
