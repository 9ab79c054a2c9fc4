import type { HolderOutcome } from "../../backups/data/each";
import { type Gap, gapLines } from "../../backups/data/gaps";
import type { Backup } from "../../backups/data/holder";
import { regularOf } from "../../backups/data/selection";
import { ageOf, backupTable, partOf, titleOf } from "../../backups/data/text";
import { sizeText } from "../../base/terminal/amounts";
import { table } from "../../base/terminal/table";

type Listed = HolderOutcome<readonly Backup[]>;

function summaryRow({ holder, result }: Listed): readonly string[] {
  const name = [holder.owner, holder.kind === "snapshot" ? "" : partOf(holder)];
  if (result === undefined) return [...name, "unknown"];
  const [newest, oldest] = [regularOf(result).at(-1), result[0]];
  if (newest === undefined || oldest === undefined) return [...name, "none yet"];
  const ofNewest = newest.isIncomplete ? "incomplete" : "";
  const note = holder.isContinuous ? "and every moment since the oldest" : ofNewest;
  return [
    ...name,
    ageOf(newest),
    sizeText(newest.sizeBytes),
    String(result.length),
    ageOf(oldest),
    note,
  ];
}

function details({ holder, result }: Listed): string {
  const title = `${titleOf(holder)}${holder.isContinuous ? ": every moment since the first of these" : ""}`;
  if (result === undefined) return `${title}\n  unknown`;
  return `${title}\n${result.length === 0 ? "  none yet" : backupTable(result)}`;
}

/** @param isDetailed every backup, and not only the newest of each holder */
export function listScreen(
  listed: readonly Listed[],
  gaps: readonly Gap[],
  isDetailed: boolean,
): string {
  const header = ["NAME", "DATA", "NEWEST", "SIZE", "KEPT", "OLDEST"];
  const body = isDetailed
    ? listed.map(details).join("\n\n")
    : table([header, ...listed.map(summaryRow)]);
  return [...(listed.length > 0 ? [body] : []), ...gapLines(gaps)].join("\n").replace(/^\n/, "");
}

/** The result of `--json`. docs/operate/restore.md describes it. */
export const listDocument = (listed: readonly Listed[], gaps: readonly Gap[]) => ({
  data: listed.map(({ holder: { owner, kind, name, isContinuous = false }, result, error }) => ({
    owner,
    kind,
    name,
    isContinuous,
    backups: result,
    error,
  })),
  withoutBackup: gaps.map(({ owner, name, reason }) => ({ owner, name, reason })),
});
