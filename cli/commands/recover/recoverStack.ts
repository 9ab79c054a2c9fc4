import { adoptOrphans } from "../../deploy/recovery/orphans";
import type { FindNumber } from "../../deploy/recovery/vendors";
import type { StackContext } from "../../stack/context";
import type { Unlocked } from "../../stack/state/lock";
import { migrateState } from "../../stack/state/migrateState";

/** The stack to recover, in production or in the lab. */
interface RecoverableStack extends Pick<StackContext, "directory" | "stack" | "pulumi"> {
  /** Removes the lock of a killed run. */
  readonly unlock: () => Promise<Unlocked>;
  readonly findNumber: FindNumber;
  /** The deployment to run after the recovery. */
  readonly nextCommand: string;
}

/**
 * Removes the lock of a killed run, and imports existing resources that are missing in the state.
 *
 * @returns the exit code: 1 if a resource could not be checked
 * @throws RecoveryError
 */
export async function recover(
  { directory, stack, pulumi, unlock: removeLock, findNumber, nextCommand }: RecoverableStack,
  log: (line: string) => void,
): Promise<number> {
  log("checking the state and its lock …");
  const { done, unfinished } = await removeLock();
  done.forEach(log);
  for (const urn of unfinished) log(`the killed run was creating ${urn}`);
  await migrateState({ directory, stack, pulumi }, log);
  log("searching for resources that are missing in the state …");
  const { adopted, problems } = await adoptOrphans(pulumi, findNumber, { unfinished, log });
  for (const { urn, id, isReplaced } of adopted) {
    log(`imported ${urn} (${id})${isReplaced ? "; the next deployment replaces it" : ""}`);
  }
  for (const problem of problems) log(`NOT checked: ${problem}`);
  log(
    problems.length > 0
      ? "Correct these problems, then run this command again."
      : `Next: ${nextCommand}`,
  );
  return problems.length > 0 ? 1 : 0;
}
