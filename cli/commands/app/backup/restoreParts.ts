import { messageOf } from "../../../../base/messageOf";
import type { BegunRestore } from "../../../backups/data/begunRestore";
import type { Log, PreparedRestore } from "../../../backups/data/holder";
import { shortId, titleOf } from "../../../backups/data/text";
import type { Workloads } from "../../../backups/data/workloads";
import type { RestoreChoice } from "./choice";

interface Restore {
  /** As the owner types it. */
  readonly command: string;
  readonly name: string;
  readonly choice: RestoreChoice;
  readonly volume: string | undefined;
  readonly users: readonly Workloads[];
  /** `--replace` */
  readonly isConfirmed: boolean;
  /** Whether the owner wants newer data replaced. @throws Error to cancel */
  readonly confirmsReplacement: () => Promise<boolean>;
  /** Given if a copy has left the files incomplete. From the first write on, that is the restore's doing. */
  readonly forgetCopy?: () => Promise<void>;
  /** The restore that an earlier command has left unfinished. */
  readonly begun: BegunRestore | undefined;
  readonly log: Log;
  readonly interruption: AbortSignal;
}

const commandOf = ({ command, choice }: Restore, at: string, replaces = true): string =>
  `${command} --at ${shortId(at)}${replaces ? " --replace" : ""}${choice.flags}`;

const wishOf = ({ choice, volume }: Restore): BegunRestore["wish"] => ({
  at: choice.parts[0]?.backup.id ?? "",
  ...(volume === undefined ? { only: choice.only } : { only: [], volume }),
});

/** The unfinished restore, if it has saved the same parts. What they hold now is half written, and no undo. */
function earlierOf(restore: Restore): BegunRestore | undefined {
  const { begun, forgetCopy } = restore;
  const partsOf = ({ only, volume }: BegunRestore["wish"]): string => [volume, ...only].join();
  return begun && !forgetCopy && partsOf(begun.wish) === partsOf(wishOf(restore))
    ? begun
    : undefined;
}

const timeOf = ({ choice }: Restore): string => choice.parts[0]?.backup.time ?? "";

const continues = (restore: Restore): boolean => earlierOf(restore)?.time === timeOf(restore);

/** @returns whether to replace what differs */
async function decide(restore: Restore, prepared: readonly PreparedRestore[]): Promise<boolean> {
  const { isConfirmed, log } = restore;
  if (isConfirmed || continues(restore)) return isConfirmed || restore.begun?.replaces === true;
  const differences: string[] = [];
  for (const { compare } of prepared) differences.push(...((await compare?.()) ?? []));
  if (differences.length === 0) return false;
  for (const line of differences) log(line);
  if (prepared.some(({ compare }) => compare === undefined))
    log("The database is restored in any case, so files that are kept may not match it.");
  const replaces = await restore.confirmsReplacement();
  if (!replaces) log("Files that exist are kept. --replace replaces them.");
  return replaces;
}

/** Everything between the stop and the first write. */
async function save(
  restore: Restore,
  prepared: readonly PreparedRestore[],
  isRepeated: boolean,
): Promise<BegunRestore> {
  const earlier = earlierOf(restore);
  for (const users of restore.users) await users.stop(continues(restore));
  const replaces = await decide(restore, prepared);
  const saved: string[] = [];
  for (const part of earlier ? [] : prepared) saved.push(await part.save());
  restore.interruption.throwIfAborted();
  // The other parts follow the time of the first part.
  const undo = earlier?.undo ?? saved[0] ?? "";
  restore.log(
    isRepeated
      ? `An earlier ${restore.forgetCopy ? "copy" : "restore"} has not finished. The undo that it has printed still works${earlier ? "" : ". To restore the data as it is now"}: ${commandOf(restore, undo)}`
      : `To undo the restore: ${commandOf(restore, undo)}`,
  );
  const begun = { wish: wishOf(restore), time: timeOf(restore), replaces, undo };
  for (const users of restore.users) await users.begin(begun);
  return begun;
}

async function write(restore: Restore, prepared: readonly PreparedRestore[]): Promise<void> {
  const { name, users, log } = restore;
  const wereRunning = await Promise.all(users.map((user) => user.isRunning()));
  let replaces = restore.isConfirmed;
  const staysStopped =
    (why: string) =>
    (error: unknown): never => {
      const again = commandOf(restore, wishOf(restore).at, replaces);
      log(`${name} stays stopped, because ${why}. Fix: ${again}`);
      throw error;
    };
  const start = async (all: readonly Workloads[], state: string): Promise<void> => {
    for (const user of all)
      await user.start().catch(staysStopped(`its start has failed; its data is ${state}`));
  };
  const begun = await save(restore, prepared, wereRunning.includes(false)).catch(
    async (error: unknown) => {
      // The first error is the cause.
      await start(
        users.filter((_, index) => wereRunning[index]),
        "unchanged",
      ).catch(() => undefined);
      throw error;
    },
  );
  ({ replaces } = begun);
  await restore.forgetCopy?.();
  for (const part of prepared)
    await part
      .write(replaces || part.compare === undefined, begun.undo)
      .catch(staysStopped("its data may be incomplete"));
  await start(users, "restored");
}

/**
 * Verifies every part while the application runs, stops it once, and starts it when all parts are back. A failure
 * before the first write changes nothing. After a later one, the application stays stopped.
 */
export async function restoreParts(restore: Restore): Promise<void> {
  const { choice, volume, log, interruption } = restore;
  const prepared: PreparedRestore[] = [];
  try {
    for (const { holder, backup } of choice.parts) {
      const part = await holder
        .prepareRestore?.({ backup, volume, log, isContinued: continues(restore) })
        .catch((error: unknown) => {
          if (interruption.aborted) throw error;
          const others = choice.parts.length > 1 ? " --only restores the other parts." : "";
          throw new Error(`${messageOf(error)}\nNothing has changed.${others}`, { cause: error });
        });
      if (part === undefined) throw new Error(`${titleOf(holder)}: no command restores it`);
      prepared.push(part);
    }
    interruption.throwIfAborted();
    await write(restore, prepared);
  } finally {
    for (const { cleanUp } of prepared) {
      await cleanUp?.().catch((error: unknown) => {
        log(`warning: ${messageOf(error)}`);
      });
    }
  }
}
