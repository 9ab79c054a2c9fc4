import { formatValue } from "../../../config/problem";
import type { Recovery } from "../../backups/loss/record";
import { UsageError } from "../../base/command/exitCodes";

/** Checks `--skip` before anything changes. @returns a line of the plan for each name @throws UsageError */
export function checkSkipped(
  { stores, waiting }: Recovery,
  skipped: readonly string[],
): readonly string[] {
  const names = [...stores, ...waiting].map(({ name }) => name);
  return skipped.map((name) => {
    if (names.includes(name)) return `--skip: ${name} starts without its data.`;
    throw new UsageError(
      `--skip: expected data of this restore, got ${formatValue(name)}. Fix: ${names.length > 0 ? `choose from ${names.join(", ")}` : "omit it"}`,
    );
  });
}
