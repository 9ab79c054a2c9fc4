import { FixableError } from "../../../base/fixableError";
import { UsageError } from "../../base/command/exitCodes";
import { parseTime, readTime } from "../../base/time";
import type { Backup } from "./holder";
import { backupTable } from "./text";

/** A clock that is ahead by less than this is no fault. */
const skewMilliseconds = 3_600_000;

/** The backups that a day, a time or `latest` can select. One with a time in the future would always be the newest. */
export const regularOf = <One extends Backup>(backups: readonly One[]): readonly One[] =>
  backups.filter(
    ({ time, isBeforeRestore }) =>
      !isBeforeRestore && Date.parse(time) < Date.now() + skewMilliseconds,
  );

/** @returns undefined unless `--at` is meant as a time @throws UsageError */
export function momentOf(at: string): Date | undefined {
  if (!/^\d{4}-\d\d-\d\d[T ]/i.test(at)) return undefined;
  const time = parseTime(at);
  if (time instanceof Date) return time;
  throw new UsageError(time.problem);
}

/** `03:13Z` includes a backup of 03:13:20, which the list shows as 03:13. */
const precisionOf = (at: string): number => readTime(at)?.milliseconds ?? 1;

export const isId = (at: string): boolean => at !== "latest" && !/^\d{4}-/.test(at);

export const hasId = ({ id, originalId }: Backup, start: string): boolean =>
  id.startsWith(start) || originalId?.startsWith(start) === true;

export interface BackupChoice {
  /** What a restore takes unless the owner chooses otherwise. It is incomplete only if it is named, or has no alternative. */
  readonly backup: Backup;
  /** The incomplete backup that `backup` stands in for. */
  readonly passedOver?: Backup;
  /** Several incomplete backups are later than `backup`, which may so be much older. Only the owner can choose. */
  readonly needsDecision: boolean;
}

/**
 * How every command chooses. A failing disk causes both an incomplete backup and the restore, so the last complete
 * backup stands in for it.
 *
 * @param backups oldest first
 * @param due the one of them that fits the wanted time
 */
export function chooseBackup(backups: readonly Backup[], due: Backup): BackupChoice {
  const regular = regularOf(backups);
  const earlier = regular.slice(0, Math.max(0, regular.indexOf(due)));
  const complete = earlier.findLast(({ isIncomplete }) => !isIncomplete);
  if (!due.isIncomplete || complete === undefined) return { backup: due, needsDecision: false };
  return { backup: complete, passedOver: due, needsDecision: complete !== earlier.at(-1) };
}

/** @param at `latest`, a day such as `2026-12-24`, a time, or the start of an id, which is never passed over */
export function selectBackup(backups: readonly Backup[], at: string): BackupChoice {
  const moment = momentOf(at);
  const matches = ({ time }: Backup): boolean =>
    moment === undefined
      ? at === "latest" || time.startsWith(`${at}T`)
      : Date.parse(time) < moment.getTime() + precisionOf(at);
  const [named, another] = backups.filter((backup) => hasId(backup, at));
  if (named && !another) return { backup: named, needsDecision: false };
  const due = regularOf(backups).findLast(matches);
  if (due !== undefined) return chooseBackup(backups, due);
  const expected = isId(at)
    ? "the id, the day or the time of a backup"
    : "a day or a time that has a backup";
  throw new FixableError(
    `--at: expected ${expected}, got '${at}'`,
    `choose from\n${backupTable(backups)}`,
  );
}

/** The backup of another part that fits best. To undo a restore, that is the one which the same restore has saved. */
export function nearestBackup(backups: readonly Backup[], anchor: Backup): Backup | undefined {
  const distance = ({ time }: Backup): number =>
    Math.abs(Date.parse(time) - Date.parse(anchor.time));
  const candidates = anchor.isBeforeRestore ? backups : regularOf(backups);
  const [next] = candidates.filter(({ time }) => time >= anchor.time);
  if (anchor.isBeforeRestore && next?.isBeforeRestore) return next;
  return candidates.toSorted((a, b) => distance(a) - distance(b))[0];
}
