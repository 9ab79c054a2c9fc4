import { messageOf } from "../../../base/messageOf";
import { sheetProblem } from "../../backups/sheet/record";
import { backUpStateNow } from "../../backups/state/backUp";
import { destinationsOf, isOnThisMachine, stackSettings } from "../../backups/state/destinations";
import { lastingSettings } from "../../backups/state/settings";
import { checkDestinations } from "../../health/doctor/stateBackup";
import { indented, type UpContext } from "./context";

export interface BackupResult {
  /** Where the state is backed up. */
  readonly remote?: string;
  /** Whether all these places are on this machine. */
  readonly isLocal?: boolean;
  /** What the owner must do. */
  readonly tasks?: readonly string[];
  /** Whether a configured backup has failed. */
  readonly hasFailed?: true;
}

const risk = "The keys of the cluster exist only in the state, which has no current backup.";

function isCurrent(context: UpContext): Promise<boolean> {
  return checkDestinations(context).then(
    ({ findings }) => findings.every(({ outcome }) => outcome === "ok"),
    () => false,
  );
}

/** Backs up the state. It reports a failure in its result, because the deployment before it counts all the same. */
export async function backUpAfterRun(
  context: UpContext,
  hasChanged: boolean,
): Promise<BackupResult> {
  const { directory, stack, progress, interruption } = context;
  if (context.isSimulated) return {};
  const task = (cause: string): string =>
    `${risk}\n${indented(cause)}\nAfter the fix: hybrid state backup --stack ${stack}`;
  const settings = await stackSettings(directory, stack, "backup")
    .then(lastingSettings)
    .catch(messageOf);
  if (typeof settings === "string") return { tasks: [task(settings)] };
  const log = (line: string): void => {
    progress.log(`${line}\n`);
  };
  const wasInterrupted = interruption.aborted;
  const tasks: string[] = [];
  try {
    await progress.phase("backing up the state", async () => {
      if (!hasChanged && (await isCurrent(context))) return;
      tasks.push(...(await backUpStateNow(context, { settings, log })).warnings);
    });
  } catch (error) {
    const isInterrupted = interruption.aborted && !wasInterrupted;
    const text = isInterrupted
      ? `${risk} Fix: hybrid state backup --stack ${stack}`
      : task(messageOf(error));
    return { tasks: [text], hasFailed: true };
  }
  const { all } = await destinationsOf(context, settings);
  const isLocal = all.every((destination) => isOnThisMachine(destination, directory));
  if ((await sheetProblem(context).catch(messageOf)) !== undefined)
    tasks.push(
      `Keep the keys of the backups away from this machine: hybrid sheet --stack ${stack}`,
    );
  return { remote: all.map(({ store }) => store.root).join(" and "), isLocal, tasks };
}
