import { FixableError } from "../../../../base/fixableError";
import { reachedTimeOf } from "../../../../migrations/operations/restorePlan";
import type { Backup } from "../../../backups/data/holder";
import { secondsText, timeText } from "../../../backups/data/text";
import { lastUntil } from "../../../backups/loss/files";
import type { DataContext } from "../../../backups/loss/loss";
import type { LostStore, RestoreRecord } from "../../../backups/loss/record";
import type { Store } from "../../../backups/loss/store";
import { acceptEarlyEnd, type MomentOptions } from "../../../backups/recovery/moments";
import { storesOf } from "../../../backups/recovery/stores";
import type { Progress } from "../../../base/terminal/progress";

export interface CurrentBackup {
  readonly store: Store | undefined;
  /** Without one, the store starts empty. */
  readonly backup?: Backup | undefined;
  readonly notes: readonly string[];
}

/**
 * The backup of a store as the bucket has it now. The owner may have moved a damaged file away.
 *
 * @throws Error if it has less than the plan, until the owner has accepted that
 */
export async function currentBackup(
  context: DataContext,
  record: RestoreRecord,
  { name, title, backup: planned, until }: LostStore,
  { progress, skipped = [], confirm }: MomentOptions & { readonly progress: Progress },
): Promise<CurrentBackup> {
  const store = storesOf(context.settings).find((candidate) => candidate.name === name);
  if (skipped.includes(name)) return { store, notes: [store?.afterSkip ?? []].flat() };
  if (store === undefined || planned === undefined) return { store, notes: [] };
  const all = await store.list(context, { until, baseUntil: record.recovery.at });
  const backup = store.isContinuous ? all[0] : (lastUntil(all, planned.time) ?? planned);
  if (backup === undefined)
    throw new FixableError(`${name}: has no base backup any more`, "put one back into the bucket");
  const { id, time, gap } = backup;
  if (id === planned.id || (time === planned.time && gap === undefined))
    return { store, backup, notes: [] };
  const step = `offered.${name}.${Date.parse(time)}`;
  if (store.isContinuous) {
    const isEarly = gap !== undefined || time < (reachedTimeOf(planned) ?? time);
    const isLate = time > planned.time && Date.parse(time) > Date.parse(until ?? time);
    if ((isEarly || isLate) && !record.has(step)) await acceptEarlyEnd(title, backup, confirm);
    await record.finish(step);
    const note = `${name}: its archive has changed since the plan, so it is restored to ${secondsText(time)}`;
    return { store, backup, notes: [note] };
  }
  const gone = `${name}: the backup of the plan is gone`;
  if (record.has(step))
    return { store, backup, notes: [`${gone}, so it has that of ${timeText(time)}`] };
  const offer = `${gone}. Fix: put it back into the bucket. Otherwise the next run restores that of ${timeText(time)}`;
  // The failures are listed only at the end, which this run may not reach.
  progress.say(`  ${offer}`);
  await record.finish(step);
  throw new Error(offer);
}
