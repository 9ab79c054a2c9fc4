import { FixableError } from "../../../../base/fixableError";
import { featureFile } from "../../../../platform/plans/featureFile";
import { messageOf } from "../../../../base/messageOf";
import { features } from "../../../../platform/features";
import { leftoverBackups } from "../../../backups/leftovers/backups";
import type { Leftover, LeftoverSearch, PurgeContext } from "../../../backups/leftovers/leftover";
import { leftoverVolumes } from "../../../backups/leftovers/volumes";
import { exitCodes } from "../../../base/command/exitCodes";

/** The searches of the core and of all features, also of those that are off: a provider ends with its last user, and its data stays. */
export const searches = (): readonly LeftoverSearch[] => [
  leftoverVolumes,
  ...Object.keys(features).flatMap(
    (key) => (featureFile(key, "purge") as readonly LeftoverSearch[] | undefined) ?? [],
  ),
  leftoverBackups,
];

interface PurgeOptions {
  readonly searches: readonly LeftoverSearch[];
  readonly keepsBackups: boolean;
  /** @throws Error unless the owner agrees */
  readonly requireConsent: (question: string) => Promise<void>;
}

/** Lists what an application has left, asks, and deletes it. @returns the exit code */
export async function purge(context: PurgeContext, options: PurgeOptions): Promise<number> {
  const { name, stack, progress, interruption } = context;
  const { keepsBackups } = options;
  const again = `hybrid app purge ${name} --stack ${stack}${keepsBackups ? " --keep-backups" : ""}`;
  const found: Leftover[] = [];
  const unchecked: string[] = [];
  await progress.phase(`looking for what ${name} has left`, async () => {
    for (const { kind, find } of options.searches) {
      try {
        found.push(...(await find(context)));
      } catch (error) {
        interruption.throwIfAborted();
        unchecked.push(`warning: ${kind}: cannot be checked: ${messageOf(error)}`);
      }
    }
  });
  const kept = found.filter(({ isBackup }) => isBackup && keepsBackups);
  // The backups go last, so that they outlast a failure.
  const doomed = [
    ...found.filter(({ isBackup }) => !isBackup),
    ...found.filter(({ isBackup }) => isBackup && !keepsBackups),
  ];
  for (const line of [...unchecked, ...kept.map(({ what }) => `stays: ${what}`)])
    progress.say(line);
  if (doomed.length > 0) {
    const lines = doomed.map(({ what }) => `  ${what}`);
    progress.say([`${name} has left, in the stack ${stack}:`, ...lines].join("\n"));
    await options.requireConsent("Delete all of this for good?");
  }
  for (const leftover of doomed) {
    try {
      interruption.throwIfAborted();
      await progress.phase(`deleting the ${leftover.what}`, leftover.delete);
    } catch (error) {
      const cause = interruption.aborted ? "interrupted" : `${leftover.what}: ${messageOf(error)}`;
      throw new FixableError(cause, `'${again}' deletes the rest`, { cause: error });
    }
  }
  if (unchecked.length > 0) {
    progress.say(
      `${name}: may have left more. Fix: correct the cause of each warning, then: ${again}`,
    );
    return exitCodes.incomplete;
  }
  progress.say(doomed.length > 0 ? `${name}: purged` : `${name}: nothing to delete`);
  return exitCodes.success;
}
