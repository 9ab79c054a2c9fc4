import { messageOf } from "../../../../config/messageOf";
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
  readonly log: Log;
  readonly interruption: AbortSignal;
}

const commandOf = ({ command, choice }: Restore, at: string): string =>
  `${command} --at ${shortId(at)} --replace${choice.flags}`;

/** Everything between the stop and the first write. @returns whether to replace what differs */
async function save(
  restore: Restore,
  prepared: readonly PreparedRestore[],
  isRepeated: boolean,
): Promise<boolean> {
  const { isConfirmed, log } = restore;
  for (const users of restore.users) await users.stop();
  const differences: string[] = [];
  for (const { compare } of isConfirmed ? [] : prepared)
    differences.push(...((await compare?.()) ?? []));
  for (const line of differences) log(line);
  const asks = differences.length > 0;
  if (asks && prepared.some(({ compare }) => compare === undefined))
    log("The database is set back in any case, so files that are kept may not match it.");
  const replaces = asks ? await restore.confirmsReplacement() : isConfirmed;
  if (asks && !replaces) log("Files that exist are kept. --replace replaces them.");
  const saved: string[] = [];
  for (const part of prepared) saved.push(await part.save());
  restore.interruption.throwIfAborted();
  // The other parts follow the time of the first part.
  const undo = commandOf(restore, saved[0] ?? "");
  log(
    isRepeated
      ? `An earlier ${restore.forgetCopy ? "copy" : "restore"} has not finished. The undo that it has printed still works. To return to the data as it is now: ${undo}`
      : `To undo the restore: ${undo}`,
  );
  return replaces;
}

async function write(restore: Restore, prepared: readonly PreparedRestore[]): Promise<void> {
  const { name, choice, users, log } = restore;
  const wereRunning = await Promise.all(users.map((one) => one.isRunning()));
  const staysStopped =
    (why: string) =>
    (error: unknown): never => {
      const again = commandOf(restore, choice.parts[0]?.backup.id ?? "");
      log(`${name} stays stopped, because ${why}. Fix: ${again}`);
      throw error;
    };
  const start = async (all: readonly Workloads[], state: string): Promise<void> => {
    for (const one of all)
      await one.start().catch(staysStopped(`its start has failed; its data is ${state}`));
  };
  const replaces = await save(restore, prepared, wereRunning.includes(false)).catch(
    async (error: unknown) => {
      // The first error is the cause.
      await start(
        users.filter((_, index) => wereRunning[index]),
        "unchanged",
      ).catch(() => undefined);
      throw error;
    },
  );
  await restore.forgetCopy?.();
  for (const part of prepared)
    await part
      .write(replaces || part.compare === undefined)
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
        .prepareRestore?.({ backup, volume, log })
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
