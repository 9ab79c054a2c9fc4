import { succeedsWithoutDescent } from "../../../migrations/backups/stateWithoutDescent";
import { comparePositions } from "./descent";
import type { StoredBackup } from "./remote";

/** A backup is kept if at least one of the two rules applies. */
interface Retention {
  /** Keep this number of the newest backups. */
  readonly count: number;
  /** Keep a backup until a successor is this number of days old. */
  readonly days: number;
}

type Backup = Pick<StoredBackup, "time" | "descent">;

const millisecondsPerDay = 86_400_000;

function succeeds(later: Backup, earlier: Backup): boolean {
  const { time, descent } = later;
  if (!descent || !earlier.descent) return succeedsWithoutDescent(later, earlier);
  const { generation } = earlier.descent;
  if (descent.generation !== generation) return generation > 0 && descent.parent === generation;
  return (comparePositions(descent, earlier.descent) || Number(time) - Number(earlier.time)) > 0;
}

/** Whether a direct or indirect successor of a backup passes a test. */
function hasSuccessor(
  backup: Backup,
  all: readonly Backup[],
  test: (successor: Backup) => boolean,
): boolean {
  const line = new Set([backup]);
  for (const earlier of line) {
    for (const later of all.filter((candidate) => succeeds(candidate, earlier))) {
      if (test(later)) return true;
      line.add(later);
    }
  }
  return false;
}

/**
 * The backups of one stack that can be deleted: those with a successor that is old enough. The newest backup may come
 * from a clock that runs ahead, so ages count only until the one before it.
 */
export function expiredBackups<Name extends Backup>(
  backups: readonly Name[],
  { count, days }: Retention,
  now: Date,
): readonly Name[] {
  const past = backups
    .filter(({ time }) => time <= now)
    .toSorted((a, b) => b.time.getTime() - a.time.getTime());
  const present = days === 0 ? now : (past[1]?.time ?? now);
  const isOld = ({ time }: Backup): boolean =>
    time.getTime() <= present.getTime() - days * millisecondsPerDay;
  return past
    .slice(Math.max(1, count))
    .filter(isOld)
    .filter((backup) =>
      hasSuccessor(backup, backups, (later) => later.time > backup.time && isOld(later)),
    );
}
