import { z } from "zod";
import { BackupError } from "../../backup/backupError";
import { backendFilesRemote, formatLock, listLocks } from "../../backup/locks";
import { type Check, type Finding, ok, problem, unknown } from "../check";
import type { CheckContext } from "../checkContext";
import { pulumiJson } from "../pulumi";

const whoamiSchema = z.object({ url: z.string() });
const stateSchema = z.object({
  deployment: z.object({
    pending_operations: z
      .array(z.object({ type: z.string(), resource: z.object({ urn: z.string() }) }))
      .nullish(),
  }),
});

async function checkLocks({ project, stack }: CheckContext, backendUrl: string): Promise<Finding> {
  if (backendFilesRemote(backendUrl) === undefined) {
    return unknown("lock", `locks at ${backendUrl} cannot be listed`, "pulumi stack ls");
  }
  try {
    const locks = await listLocks(backendUrl, project, stack);
    if (locks.length === 0) return ok("lock", "the stack is not locked");
    return problem(
      "lock",
      `held by ${locks.map(formatLock).join(", ")}`,
      `wait until this run ends. If its process no longer exists: hybrid recover --stack ${stack}`,
    );
  } catch (error) {
    if (error instanceof BackupError) return unknown("lock", error.message, "pulumi whoami -v");
    throw error;
  }
}

async function checkPendingOperations(context: CheckContext): Promise<Finding> {
  const { stack } = context;
  const state = stateSchema.parse(await pulumiJson(context, "stack", "export", "--stack", stack));
  const operations = state.deployment.pending_operations ?? [];
  if (operations.length === 0) return ok("state", "no pending operations");
  const list = operations.map(({ type, resource }) => `${type} ${resource.urn}`).join(", ");
  return problem(
    "state",
    `a run was interrupted during ${list}`,
    `hybrid recover --stack ${stack}`,
  );
}

/** Checks that the stack is not locked, and its last run was not interrupted. */
export const lock: Check = {
  name: "lock",
  run: async (context) => {
    const { url } = whoamiSchema.parse(await pulumiJson(context, "whoami", "--json"));
    return [await checkLocks(context, url), await checkPendingOperations(context)];
  },
};
