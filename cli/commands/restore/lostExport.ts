import { timeText } from "../../backups/data/text";
import type { RestoreJournal } from "../../backups/loss/journal";
import { UsageError } from "../../base/command/exitCodes";
import { sizeText } from "../../base/terminal/amounts";
import { canAsk } from "../../deploy/up/context";
import type { RestoreRun } from "./context";
import { hasItsClaim, withLostExport, writesExport } from "../../backups/recovery/sharedExport";

/** @param journal a plan that is final @throws UsageError if it ignores `--lost-export` */
export function refuseIdleExport(
  { options }: Pick<RestoreRun, "options">,
  journal?: RestoreJournal,
): void {
  if (!options.lostExport || (journal && writesExport(journal.recovery))) return;
  throw new UsageError(
    "--lost-export: needs a new plan of a restore, and a backup of the NFS export. Fix: omit it. 'hybrid app restore <name> --volume <claim>' restores the export alone",
  );
}

/** Adds each NFS export to a new plan that the owner calls lost. `--yes` does not. */
export async function askAboutExport(
  run: Pick<RestoreRun, "options" | "terminal" | "consent" | "settings">,
  journal: RestoreJournal,
): Promise<RestoreJournal> {
  let { recovery } = journal;
  if (recovery.id === journal.follows || writesExport(recovery)) return journal;
  for (const saved of recovery.savedExports ?? []) {
    const { time, backup, place = "" } = saved.part;
    const question = `The shared directories in ${place} have a backup of ${timeText(time)}, ${sizeText(backup?.sizeBytes)}. Is their NFS export lost?`;
    if (!run.options.lostExport && !(canAsk(run) && (await run.terminal.confirm(question))))
      continue;
    if (!hasItsClaim(run.settings, saved.part)) {
      throw new Error(
        `hybrid:sharedStorage: the backup of ${saved.namespace} is of another server or path. Fix: set the former ones, and serve the new export there until the restore has ended`,
      );
    }
    recovery = withLostExport(recovery, saved);
  }
  return recovery === journal.recovery ? journal : { ...journal, recovery };
}
