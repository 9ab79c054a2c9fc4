import { backupText } from "../../backups/data/text";
import type { RestoreJournal } from "../../backups/loss/journal";
import type { SavedExport } from "../../backups/loss/record";
import { formerPlace } from "../../backups/recovery/text";
import { UsageError } from "../../base/command/exitCodes";
import { canAsk } from "../../deploy/up/context";
import { refuseRestore, type RestoreRun } from "./context";
import {
  isWritten,
  shareOfPart,
  withLostExport,
  writesExport,
} from "../../backups/recovery/sharedExport";

/** @param journal a plan that is final @throws UsageError if it ignores `--lost-export` */
export function refuseIdleExport(
  { options }: Pick<RestoreRun, "options">,
  journal?: RestoreJournal,
): void {
  if (!options.lostExport || (journal && writesExport(journal.recovery))) return;
  throw new UsageError(
    "--lost-export: needs a new plan of a restore, and a backup of a share that may be lost",
    "omit it. 'hybrid app restore <name> --volume <claim>' restores a share alone",
  );
}

type Run = Pick<RestoreRun, "options" | "terminal" | "consent" | "settings">;

/** Whether the owner wants this backup at its place. `--yes` does not answer. */
async function isWanted(run: Run, { part, isAmbiguous }: SavedExport): Promise<boolean> {
  const { time, backup = { id: "", time }, place = "", missingDisk, isOnMachine } = part;
  const fact = `The shared directories in ${formerPlace(part)} have the backup ${backupText(backup)}.`;
  const isMoved = formerPlace(part) !== place;
  if (!isAmbiguous && run.options.lostExport) return true;
  const ofLoss = missingDisk
    ? "Their disk is missing. Is it lost for good?"
    : isOnMachine
      ? "Has their machine lost them?"
      : "Is their NFS export lost?";
  const question = `${fact} ${isAmbiguous || isMoved ? `Add its files to ${place}?` : ofLoss}`;
  if (canAsk(run)) return run.terminal.confirm(question);
  // Its applications would start without their files.
  if ((isAmbiguous || isMoved) && (isOnMachine || run.options.lostExport))
    refuseRestore([
      `${question} Fix: answer in a terminal, without --yes${isAmbiguous ? "" : ", or agree with --lost-export"}`,
    ]);
  return false;
}

/** Adds each share to a new plan that the owner calls lost. */
export async function askAboutExport(run: Run, journal: RestoreJournal): Promise<RestoreJournal> {
  let { recovery } = journal;
  if (recovery.id === journal.follows) return journal;
  const { savedExports = [] } = recovery;
  for (const saved of savedExports)
    if (!isWritten(recovery, saved) && (await isWanted(run, saved)))
      recovery = withLostExport(recovery, saved);
  const replaced = savedExports
    .filter((one) => isWritten(recovery, one))
    .map(({ part }) => part.missingDisk);
  // A new cluster would wait in vain for the pods that mount it.
  refuseRestore(
    savedExports.flatMap(({ part }) =>
      recovery.isNewCluster && part.missingDisk && !replaced.includes(part.missingDisk)
        ? `${part.place ?? ""}: ${shareOfPart(run.settings, part)?.node ?? ""} lacks its disk (${part.missingDisk}). Fix: connect it. If it is lost for good, add --lost-export`
        : [],
    ),
  );
  return recovery === journal.recovery ? journal : { ...journal, recovery };
}
