import path from "node:path";
import { messageOf } from "../../config/messageOf";
import { PulumiCli } from "../../config/pulumi/cli";
import { backUp } from "../backup/backUp";
import { Remote } from "../backup/remote";
import { loadSettings } from "../backup/settings";
import { stateBackup } from "../doctor/checks/stateBackup";
import { createContext } from "../doctor/createContext";
import { runChecks } from "../doctor/runChecks";
import { indented, type UpContext } from "./context";

export interface BackupResult {
  /** Where the state is backed up. */
  readonly remote?: string;
  /** What the owner must do. */
  readonly task?: string;
  /** Whether a configured backup has failed. */
  readonly hasFailed?: true;
}

const risk = "The keys of the cluster exist only in the state, which has no current backup.";

async function isCurrent({ directory, stack, settings }: UpContext): Promise<boolean> {
  const results = await runChecks(createContext(directory, stack, settings), [stateBackup]);
  return results.every(({ outcome }) => outcome === "ok");
}

/** Backs up the state. It reports a failure in its result, because the deployment before it counts all the same. */
export async function backUpState(context: UpContext, hasChanged: boolean): Promise<BackupResult> {
  const { directory, stack, progress, interruption } = context;
  const task = (cause: string): string =>
    `${risk}\n${indented(cause)}\nAfter the fix: hybrid state backup --stack ${stack}`;
  const settings = await loadSettings(directory, {}, "backup").catch(messageOf);
  if (typeof settings === "string") return { task: task(settings) };
  const { remote } = settings;
  const log = (line: string): void => {
    progress.log(`${line}\n`);
  };
  const wasInterrupted = interruption.aborted;
  try {
    await progress.phase("backing up the state", async () => {
      if (!hasChanged && (await isCurrent(context))) return;
      await backUp(
        { pulumi: new PulumiCli(), remote: new Remote(remote), settings, directory, log },
        stack,
      );
    });
  } catch (error) {
    const isInterrupted = interruption.aborted && !wasInterrupted;
    return {
      task: isInterrupted
        ? `${risk} Fix: hybrid state backup --stack ${stack}`
        : task(messageOf(error)),
      hasFailed: true,
    };
  }
  if (!path.isAbsolute(remote)) return { remote };
  return {
    remote,
    task: "The state backups are in a folder. Unless it is on another machine, set 'remote' in backup.yaml (docs/state-backup.md).",
  };
}
