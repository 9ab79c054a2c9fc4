import { exitCodes, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { migrateState } from "../../stack/state/migrateState";

export async function run(invocation: Invocation): Promise<number> {
  const { stack, terminal } = invocation;
  if (stack === "") throw new UsageError("--stack: missing, and no stack is selected", "add it");
  const wasDue = await migrateState(invocation, terminal.print);
  if (!wasDue) terminal.print(`${stack}: the state needs no migration`);
  return exitCodes.success;
}
