import { formatValue } from "../../../config/problems/problem";
import type { Recovery } from "../../backups/loss/record";
import { UsageError } from "../../base/command/exitCodes";

/**
 * Checks `--skip` before anything changes.
 *
 * @param held the names that wait for a node or for the choice of a disk
 * @returns a line of the plan for each name
 * @throws UsageError
 */
export function checkSkipped(
  { stores, waiting, volumes }: Recovery,
  skipped: readonly string[],
  held: readonly string[] = [],
): readonly string[] {
  const rebound = volumes.map((volume) => volume.spec?.claimRef?.namespace ?? "");
  const names = [...stores, ...waiting].map(({ name }) => name);
  return skipped.map((name) => {
    if (held.includes(name)) return `--skip: has no effect on ${name} while it waits.`;
    if (names.includes(name)) return `--skip: ${name} starts without its data.`;
    if (rebound.includes(name)) return `--skip: ${name} starts even with another disk.`;
    throw new UsageError(
      `--skip: expected data of this restore, got ${formatValue(name)}`,
      names.length > 0 ? `choose from ${names.join(", ")}` : "omit it",
    );
  });
}
