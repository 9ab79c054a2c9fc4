import { createHash } from "node:crypto";
import { backupSchedules } from "../../../config/sections/backup";

/**
 * The longest run of a backup with restic, which itself fails after an hour without movement. This deadline ends a pod
 * that never starts, or hangs before restic runs.
 */
export const backupDeadlineSeconds = 30 * 86_400;

/**
 * The schedule of one backup with restic. The default moves to a minute of the three hours before it, which depends
 * only on the name of the data's owner: a restore needs its parts from one time. Any other schedule stays as it is.
 */
export function spreadCron(cron: string, name: string): string {
  if (cron !== backupSchedules.volumes) return cron;
  const [minute, hour, ...days] = cron.split(" ");
  const earlier = createHash("sha256").update(name).digest().readUInt32BE() % 180;
  const start = Number(hour) * 60 + Number(minute) - earlier;
  return [start % 60, Math.floor(start / 60), ...days].join(" ");
}
