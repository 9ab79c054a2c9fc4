import { recoveryVariable } from "../../../config/keys/recoveryRun";
import { PulumiCli } from "../../../config/pulumi/cli";
import { projectDirectory } from "../../../config/root";
import type { StackContext } from "../../stack/context";
import { removeCorruptAttributes, type Unlocked, unlock } from "../../stack/state/lock";
import { adoptOrphans } from "../../deploy/recovery/orphans";
import type { FindNumber } from "../../deploy/recovery/vendors";

/** The stack to recover, in production or in the lab. */
interface RecoverableStack {
  readonly pulumi: PulumiCli;
  /** Removes the lock of a killed run. */
  readonly unlock: () => Promise<Unlocked>;
  readonly findNumber: FindNumber;
  /** The deployment to run after the recovery. */
  readonly nextCommand: string;
}

/** A stack of the backend to which the CLI is logged in. */
async function loggedInStack(
  { stack, hetzner }: Pick<StackContext, "stack" | "hetzner">,
  log: (line: string) => void,
): Promise<RecoverableStack> {
  const env = { ...process.env, [recoveryVariable]: "true" };
  const pulumi = new PulumiCli({ stack, cwd: projectDirectory(), env, interrupts: "program" });
  const url = await pulumi.backendUrl();
  for (const file of removeCorruptAttributes(url)) log(`removed the corrupt file ${file}`);
  return {
    pulumi,
    unlock: () => unlock(pulumi, url),
    findNumber: hetzner.findId,
    nextCommand: `hybrid up --stack ${stack}`,
  };
}

/**
 * Removes the lock of a killed run, and imports existing resources that are missing in the state.
 *
 * @returns the exit code: 1 if a resource could not be checked
 * @throws RecoveryError
 */
export async function recover(
  { pulumi, unlock: removeLock, findNumber, nextCommand }: RecoverableStack,
  log: (line: string) => void,
): Promise<number> {
  log("checking the state and its lock …");
  const { done, unfinished } = await removeLock();
  done.forEach(log);
  for (const urn of unfinished) log(`the killed run was creating ${urn}`);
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

/** Recovers a stack of the backend to which the CLI is logged in. */
export const recoverStack = async (
  context: Pick<StackContext, "stack" | "hetzner">,
  log: (line: string) => void,
): Promise<number> => recover(await loggedInStack(context, log), log);
