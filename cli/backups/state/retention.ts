import type { BackupName } from "./objectName";

/** A backup is kept if at least one of the two rules applies. */
interface Retention {
  /** Keep this number of the newest backups. */
  readonly count: number;
  /** Keep all backups of this number of days. */
  readonly days: number;
}

const millisecondsPerDay = 86_400_000;

/** The backups of one stack that can be deleted. The newest backup is always kept. Times in the future do not count. */
export function expiredBackups<Name extends Pick<BackupName, "time">>(
  backups: readonly Name[],
  { count, days }: Retention,
  now: Date,
): readonly Name[] {
  const oldest = now.getTime() - days * millisecondsPerDay;
  return backups
    .filter(({ time }) => time <= now)
    .toSorted((a, b) => b.time.getTime() - a.time.getTime())
    .slice(Math.max(1, count))
    .filter(({ time }) => time.getTime() < oldest);
}
