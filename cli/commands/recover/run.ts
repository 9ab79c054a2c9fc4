import { existsSync } from "node:fs";
import { refuseMisreadValues } from "../../../config/rewriteGuard";
import { printWarning } from "../../../config/stackSettings";
import type { Invocation } from "../../stack/command";
import { recoverStack } from "./recoverStack";

export function run(context: Pick<Invocation, "stack" | "hetzner">): Promise<number> {
  const { stack } = context;
  const file = `Pulumi.${stack}.yaml`;
  if (existsSync(file)) refuseMisreadValues(file, stack, printWarning);
  return recoverStack(context, (line) => void process.stdout.write(`${line}\n`));
}
