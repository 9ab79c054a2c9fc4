import { exitCodes, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { migrateState } from "../../stack/state/migrateState";

export async function run(invocation: Invocation): Promise<number> {
  const { stack, terminal, interruption } = invocation;
  if (stack === "") throw new UsageError("--stack: missing, and no stack is selected", "add it");
  const wasDue = await migrateState(invocation, terminal.print).catch((error: unknown) => {
    // Ctrl-C ends an export without a reason. It does not reach the import.
    if (!interruption.aborted) throw error;
    throw new Error(`interrupted: the state of ${stack} is not migrated`, { cause: error });
  });
  if (!wasDue) terminal.print(`${stack}: the state needs no migration`);
  return exitCodes.success;
}
