import type { RestoreJournal } from "../../backups/loss/journal";
import { undecidedParts } from "../../backups/loss/record";
import { acceptGaps, matchDatabases } from "../../backups/recovery/moments";
import { chooseBackups } from "../../backups/recovery/offers";
import { extended } from "../../stack/context";
import { momentOptionsOf, type RestoreRun } from "./context";

/**
 * Chooses the backups of the files, and then the times of their databases.
 *
 * @param source the stack that has the backups
 * @param isContinued only what has waited for a choice changes
 */
export async function decide(
  source: RestoreRun,
  run: RestoreRun,
  journal: RestoreJournal,
  isContinued: boolean,
): Promise<RestoreJournal> {
  const options = { ...momentOptionsOf(run), isContinued, ids: run.options.backup };
  const chosen = await chooseBackups(journal.recovery, options);
  const { waiting } = journal.recovery;
  const settled = waiting.filter(({ name, exportsOf = [] }) => {
    const own = waiting.filter((one) => [name, ...exportsOf].includes(one.name));
    return isContinued && undecidedParts({ waiting: own }).length === 0;
  });
  const open = { ...options, skipped: [...options.skipped, ...settled.map(({ name }) => name)] };
  const recovery = await matchDatabases(extended(source, { identity: undefined }), chosen, open);
  await acceptGaps(isContinued ? { ...recovery, stores: [] } : recovery, open);
  return { ...journal, recovery };
}
