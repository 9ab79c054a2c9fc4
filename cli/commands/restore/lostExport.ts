import { backupText } from "../../backups/data/text";
import type { RestoreJournal } from "../../backups/loss/journal";
import type { LostPart, Recovery, SavedExport } from "../../backups/loss/record";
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
  if (!options.lostExport) return;
  if (journal && writesExport(journal.recovery)) return;
  throw new UsageError(
    "--lost-export: needs a new plan of a restore, and a backup of a share that may be lost",
    "omit it. 'hybrid app restore <name> --volume <claim>' restores a share alone",
  );
}

type Run = Pick<RestoreRun, "options" | "terminal" | "consent" | "settings">;

function lossQuestion({ missingDisk, isOnMachine }: LostPart): string {
  if (missingDisk) return "Their disk is missing. Is it lost for good?";
  if (isOnMachine) return "Has their machine lost them?";
  return "Is their NFS export lost?";
}

/** Whether a backup may belong elsewhere, or is written to another place than its former one. */
function isAboutPlace({ part, isAmbiguous }: SavedExport): boolean {
  const { place = "" } = part;
  return isAmbiguous === true || formerPlace(part) !== place;
}

function questionAbout(saved: SavedExport): string {
  const { part } = saved;
  const { time, backup = { id: "", time }, place = "" } = part;
  const fact = `The shared directories in ${formerPlace(part)} have the backup ${backupText(backup)}.`;
  const question = isAboutPlace(saved) ? `Add its files to ${place}?` : lossQuestion(part);
  return `${fact} ${question}`;
}

/** Whether the owner wants this backup at its place. `--yes` does not answer. */
async function isWanted(run: Run, saved: SavedExport): Promise<boolean> {
  const { lostExport } = run.options;
  if (lostExport && !saved.isAmbiguous) return true;
  const question = questionAbout(saved);
  if (canAsk(run)) return run.terminal.confirm(question);
  // Its applications would start without their files.
  const mayLackFiles = saved.part.isOnMachine === true || lostExport;
  if (isAboutPlace(saved) && mayLackFiles) {
    const alternative = saved.isAmbiguous ? "" : ", or agree with --lost-export";
    refuseRestore([`${question} Fix: answer in a terminal, without --yes${alternative}`]);
  }
  return false;
}

/** A problem for each share whose disk is missing, unless the plan writes a backup in place of that disk. */
function missingDiskProblems({ settings }: Run, recovery: Recovery): readonly string[] {
  const { savedExports = [] } = recovery;
  const replacedDisks = savedExports
    .filter((saved) => isWritten(recovery, saved))
    .map(({ part }) => part.missingDisk);
  return savedExports.flatMap(({ part }) => {
    const { place = "", missingDisk } = part;
    if (!missingDisk || replacedDisks.includes(missingDisk)) return [];
    const node = shareOfPart(settings, part)?.node ?? "";
    return `${place}: ${node} lacks its disk (${missingDisk}). Fix: connect it. If it is lost for good, add --lost-export`;
  });
}

/** Adds each share to a new plan that the owner calls lost. */
export async function askAboutExport(run: Run, journal: RestoreJournal): Promise<RestoreJournal> {
  let { recovery } = journal;
  if (recovery.id === journal.follows) return journal;
  for (const saved of recovery.savedExports ?? []) {
    if (isWritten(recovery, saved)) continue;
    if (await isWanted(run, saved)) recovery = withLostExport(recovery, saved);
  }
  // A new cluster would wait in vain for the pods that mount it.
  if (recovery.isNewCluster) refuseRestore(missingDiskProblems(run, recovery));
  return recovery === journal.recovery ? journal : { ...journal, recovery };
}
