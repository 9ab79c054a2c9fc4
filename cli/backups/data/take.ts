import { FixableError } from "../../../base/fixableError";
import { sizeText } from "../../base/terminal/amounts";
import type { Progress } from "../../base/terminal/progress";
import { forEachHolder, type HolderOutcome, type Task } from "./each";
import type { Holder } from "./holder";
import { hasId, isId, selectBackup } from "./selection";
import { shortId, timeText } from "./text";

/**
 * Backs up holders, the databases first: a restore sets them to the time of the volumes' backup, which must be later
 * than a base backup.
 *
 * @param isQuick a database only uploads its newest changes
 */
export async function takeBackups(
  holders: readonly Holder[],
  progress: Progress,
  interruption: AbortSignal,
  isQuick = false,
): Promise<readonly HolderOutcome<void>[]> {
  const run = (title: string, isContinuous: boolean): Promise<readonly HolderOutcome<void>[]> => {
    const task: Task<void> = {
      title,
      work: ({ backUp, flush = backUp }, log) => (isQuick ? flush : backUp)(log),
      width: 3,
      isBackup: true,
      done: (titles) => `${titles}: backed up`,
    };
    const own = holders.filter((holder) => (holder.isContinuous === true) === isContinuous);
    return forEachHolder(own, task, progress, interruption);
  };
  return [...(await run("backing up the databases", true)), ...(await run("backing up", false))];
}

/** An id names a backup of one part. If no part has it, all remain, and their errors list the ids. */
async function withId(
  holders: readonly Holder[],
  id: string,
  progress: Progress,
  interruption: AbortSignal,
): Promise<readonly Holder[]> {
  const task: Task<boolean> = {
    title: "listing the backups",
    width: 6,
    work: async ({ list }, log) => (await list(log)).some((backup) => hasId(backup, id)),
  };
  const found = (await forEachHolder(holders, task, progress, interruption))
    .filter(({ result }) => result)
    .map(({ holder }) => holder);
  return found.length > 0 ? found : holders;
}

/** Tests one backup at a time, because each needs the room of its data. */
export async function testBackups(
  holders: readonly Holder[],
  at: string,
  progress: Progress,
  interruption: AbortSignal,
): Promise<readonly HolderOutcome<string>[]> {
  const task: Task<string> = {
    title: "testing",
    width: 1,
    work: async ({ owner, kind, list, test, testResult = "restored and verified" }, log) => {
      const backups = await list(log);
      if (backups.length === 0)
        throw new FixableError("it has no backup yet", `hybrid backup ${owner}`);
      const { backup } = selectBackup(backups, at);
      const result = await test?.(backup, log);
      const details = [
        kind !== "snapshot" && shortId(backup.id),
        timeText(backup.time),
        sizeText(backup.sizeBytes),
        backup.isIncomplete && "incomplete",
      ];
      return `${typeof result === "string" ? result : testResult} (${details.filter(Boolean).join(", ")})`;
    },
    done: (titles, result) => `${titles}: ${result}`,
  };
  const tested = isId(at) ? await withId(holders, at, progress, interruption) : holders;
  return forEachHolder(tested, task, progress, interruption);
}
