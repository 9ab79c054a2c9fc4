import { existsSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { isEmpty, parseState } from "../../../config/pulumi/state";
import { refuseMisreadValues } from "../../../config/rewriteGuard";
import { shellWord } from "../../base/terminal/shell";
import { isAuthentic } from "./authentication";
import { BackupError } from "../../stack/bucket/backupError";
import { removeStaleLocks } from "./locks";
import { projectName, stackFileOf } from "../../stack/project/pulumiFiles";
import type { RestoreContext, RestoreRequest } from "./restoreRequest";
import { readBackup, requireRestorable, selectBackup } from "./selectBackup";
import { restoreFilesBeside, restoreStackFile, secretsProviderOf } from "./stackFile";
import { comparableState } from "./state";

/** Creates the stack with the encryption settings of its stack file. */
export async function createStack(
  stack: string,
  { pulumi, directory, log }: Omit<RestoreContext, "sources">,
): Promise<void> {
  const file = path.join(directory, stackFileOf(directory, stack));
  if (existsSync(file)) refuseMisreadValues(file, stack, log);
  // The engine reads the salt from the stack file, but not the secrets provider.
  const provider = secretsProviderOf(directory, stack);
  const options = provider === undefined ? [] : ["--secrets-provider", provider];
  const args = ["stack", "init", stack, "--no-select", ...options];
  const { code, stderr } = await pulumi.run(args);
  if (code === 0) return;
  const fix = stderr.includes("passphrase")
    ? "Set PULUMI_CONFIG_PASSPHRASE to the passphrase of the stack, then run the command again"
    : "correct this error, then run the command again";
  throw new BackupError(`the stack '${stack}' cannot be created:\n${stderr.trim()}\nFix: ${fix}`);
}

/**
 * Restores a stack from a backup. After an interruption, run it again to continue.
 *
 * @throws BackupError
 */
export async function restore(request: RestoreRequest, context: RestoreContext): Promise<void> {
  const { log, directory, sources, confirm } = context;
  const { stack } = request;
  const pulumi = context.pulumi.with({ stack });
  const command = `hybrid state restore --stack ${stack}`;
  const selection = { ...request, project: projectName(directory), command };
  const backup = await selectBackup(selection, sources, log);
  const archive = await readBackup(backup, selection, log);
  if (!isAuthentic(archive, request.keys)) {
    log(
      `warning: the backup is not authenticated. Whoever can write to ${backup.destination.store.root} can have forged it, with code that the preview runs.`,
    );
    // Whoever can write to the remote could otherwise take the place of the authenticated backups.
    const hasBucket = sources.problems.length > 0 || sources.all.some(({ isBucket }) => isBucket);
    if (confirm === undefined && hasBucket) {
      throw new BackupError(
        `${backup.path}: needs a confirmation. Nothing was changed. Fix: run the command on a terminal, or add --remote ${shellWord(backup.destination.store.root)}`,
      );
    }
    if (confirm !== undefined && !(await confirm("Restore it?"))) {
      throw new BackupError("not confirmed: nothing was changed");
    }
  }
  requireRestorable(archive, request, await pulumi.version());
  const archivedState = parseState(archive.state);
  const expected = comparableState(archivedState);

  await removeStaleLocks(pulumi, archive, log);
  const exists = (await pulumi.stacks()).some(({ name }) => name === stack);
  const current = exists ? await pulumi.state() : undefined;
  const isRestored = current !== undefined && isDeepStrictEqual(comparableState(current), expected);
  if (current !== undefined && !isEmpty(current) && !isRestored && !request.replaces) {
    throw new BackupError(
      `the stack '${stack}' has ${current.deployment.resources.length} resources that differ from the ` +
        "backup. Nothing was changed. Fix, to overwrite them:\n" +
        `  hybrid state restore --stack ${stack} --replace`,
    );
  }
  restoreStackFile(archive, context);
  restoreFilesBeside(archive, context);
  if (!exists) await createStack(stack, context);
  log(`importing ${archivedState.deployment.resources.length} resources …`);
  await pulumi.importState(archive.state);
  if (!isDeepStrictEqual(comparableState(await pulumi.state()), expected)) {
    throw new BackupError(
      `the state of '${stack}' differs from the backup after the import. Fix: compare them, see ` +
        `"Without this program" in docs/runbooks/lost-state.md, and: pulumi stack export --stack ${stack}`,
    );
  }
  log(`${stack}: restored to ${archive.time.toISOString()}`);
}
