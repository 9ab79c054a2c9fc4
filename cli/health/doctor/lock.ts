import { pendingOperations } from "../../../base/pulumi/state";
import { backendFilesRemote, formatLock, listLocks } from "../../backups/state/locks";
import { BackupError } from "../../stack/bucket/backupError";
import { projectName } from "../../stack/project/pulumiFiles";
import { type Check, type CheckContext, type Finding, ok, problem, unknown } from "../checks/check";

const afterTheRun = (stack: string): string =>
  `wait until that command ends. If its process no longer exists: hybrid recover --stack ${stack}`;

async function checkLocks(
  { directory, stack, bucket }: CheckContext,
  backendUrl: string,
): Promise<Finding> {
  if (backendFilesRemote(backendUrl) === undefined) {
    return unknown("lock", `locks at ${backendUrl} cannot be listed`, "pulumi stack ls");
  }
  try {
    const locks = await listLocks(bucket, backendUrl, projectName(directory), stack);
    if (locks.length === 0) return ok("lock", "the stack is not locked");
    return problem("lock", `held by ${locks.map(formatLock).join(", ")}`, afterTheRun(stack));
  } catch (error) {
    if (error instanceof BackupError) return unknown("lock", error.message, "pulumi whoami -v");
    throw error;
  }
}

/** A running deployment has pending operations too. */
async function checkPendingOperations(
  { stack, state }: CheckContext,
  locks: Finding,
): Promise<Finding> {
  const operations = pendingOperations(await state.overview());
  if (operations.length === 0) return ok("state", "no pending operations");
  if (locks.outcome !== "ok") {
    const seen = `a deployment runs, or was interrupted during ${operations.join(", ")}`;
    return problem("state", seen, afterTheRun(stack));
  }
  return problem(
    "state",
    `a deployment was interrupted during ${operations.join(", ")}`,
    `hybrid recover --stack ${stack}`,
  );
}

/** Checks that the stack is not locked, and its last run was not interrupted. */
export const lock: Check = {
  name: "lock",
  run: async (context) => {
    const url = await context.state.backendUrl();
    const locks = await checkLocks(context, url);
    return [locks, await checkPendingOperations(context, locks)];
  },
};
