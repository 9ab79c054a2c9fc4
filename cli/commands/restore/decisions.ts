import type { RestoreJournal } from "../../backups/loss/journal";
import type { BucketContext } from "../../backups/loss/loss";
import { acceptGaps, matchDatabases, undecidedApps } from "../../backups/recovery/moments";
import { chooseBackups } from "../../backups/recovery/offers";
import { momentOptionsOf, type RestoreRun } from "./context";

/**
 * Chooses the backups of the files, and then the times of their databases.
 *
 * @param source the stack that has the backups, with its keys
 * @param isContinued only what has waited for a choice changes
 */
export async function decide(
  source: BucketContext,
  run: RestoreRun,
  journal: RestoreJournal,
  isContinued: boolean,
): Promise<RestoreJournal> {
  const undecided = undecidedApps(journal.recovery, run.settings);
  const options = { ...momentOptionsOf(run), isContinued, undecided, ids: run.options.backup };
  const chosen = await chooseBackups(journal.recovery, options);
  const recovery = await matchDatabases(source, chosen, options);
  const waiting = recovery.waiting.filter(({ name }) => undecided.includes(name));
  await acceptGaps(isContinued ? { ...recovery, stores: [], waiting } : recovery, options);
  return { ...journal, recovery };
}
