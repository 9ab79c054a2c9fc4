import { existsSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { isEmpty, parseState } from "../../../base/pulumi/state";
import { shellWord } from "../../../base/shell";
import { refuseMisreadValues } from "../../../platform/stackFile/rewriteGuard";
import { BackupError } from "../../stack/bucket/backupError";
import type { StackContext } from "../../stack/context";
import { projectName, stackFileOf } from "../../stack/project/pulumiFiles";
import { type SheetAccess, sheetAccess } from "../sheet/access";
import { sheetSources, storedSheet } from "../sheet/sheet";
import { useStoredPassphrase } from "../../stack/passphrase";
import { isAuthentic, passphrasesOf } from "./authentication";
import { type Destinations, destinationsOf, remoteDestinations } from "./destinations";
import { removeStaleLocks } from "./locks";
import { requireCurrentImports } from "./requiredEdits";
import { packageNotes, replaceProject, saveReplaced } from "./restoreProject";
import {
  type BackupChoice,
  readBackup,
  requireRestorable,
  selectStateBackup,
} from "./selectBackup";
import type { StateBackupSettings } from "./settings";
import { restoreFilesBeside, restoreStackFile, secretsProviderOf } from "./stackFile";
import { comparableState } from "./state";

type StateTarget = Pick<StackContext, "directory" | "stack" | "pulumi" | "bucket" | "terminal">;

interface StateRestoreRequest extends BackupChoice {
  readonly sources: Destinations;
  /** Overwrite a stack that has other resources. */
  readonly replaces: boolean;
  /** Overwrite the files of the project too. */
  readonly withProject?: boolean;
  /** Restore a backup that is not authenticated without a question. */
  readonly allowsUnauthenticated?: boolean;
  /** Drop pending operations, which an import cannot restore. */
  readonly forgetsPending: boolean;
}

/** Where the backups of a stack are, and what authenticates them. */
export async function restoreAccess(
  { directory, stack, bucket, open }: Pick<StackContext, "directory" | "stack" | "bucket" | "open">,
  settings: StateBackupSettings,
): Promise<
  Pick<StateRestoreRequest, "sources" | "keys"> & { readonly ofSheet: SheetAccess | undefined }
> {
  const sheet = storedSheet(directory, stack);
  const ofSheet = settings.usesBucket && (await sheetAccess({ directory, stack, open }));
  // Another secrets provider decrypts the key of the bucket only for a stack that exists. No context may remember that failure.
  const found = await destinationsOf(open({ directory, stack }), settings);
  const sources =
    (ofSheet !== undefined || found.problems.length > 0) && sheet?.bucket !== undefined
      ? {
          all: [...remoteDestinations(bucket, settings), ...sheetSources(bucket, sheet)],
          problems: [],
        }
      : found;
  const passphrases = passphrasesOf(directory, stack);
  return { sources, ofSheet, keys: { passphrases, authenticationKey: sheet?.authenticationKey } };
}

/** Creates the stack with the encryption settings of its stack file. */
export async function createStack({
  directory,
  stack,
  pulumi,
  terminal,
}: StateTarget): Promise<void> {
  const file = path.join(directory, stackFileOf(directory, stack));
  if (existsSync(file)) refuseMisreadValues(file, stack, terminal.print);
  // The engine reads the salt from the stack file, but not the secrets provider.
  const provider = secretsProviderOf(directory, stack);
  const options = provider === undefined ? [] : ["--secrets-provider", provider];
  const args = ["stack", "init", stack, "--no-select", ...options];
  const { code, stderr } = await pulumi.with({ stack: undefined }).run(args);
  if (code === 0) return;
  const fix = stderr.includes("passphrase")
    ? "Set PULUMI_CONFIG_PASSPHRASE to the passphrase of the stack, then run the command again"
    : "correct this error, then run the command again";
  throw new BackupError(`the stack '${stack}' cannot be created:\n${stderr.trim()}\nFix: ${fix}`);
}

/**
 * Restores a stack from a backup. After an interruption, run it again to continue.
 *
 * @returns the files that `withProject` has written
 * @throws BackupError
 */
export async function restoreState(
  context: StateTarget,
  request: StateRestoreRequest,
): Promise<readonly string[]> {
  const { directory, stack, terminal } = context;
  const { sources, replaces, withProject = false } = request;
  const log = terminal.print;
  // The reason of a failed import has several lines.
  const pulumi = context.pulumi.with({ explain: (error) => error });
  const command = `hybrid state restore --stack ${stack}${replaces ? " --replace" : ""}${withProject ? " --with-project" : ""}`;
  const selection = { ...request, stack, project: projectName(directory), command };
  const backup = await selectStateBackup(selection, sources, log);
  const archive = await readBackup(backup, selection, log);
  if (!isAuthentic(archive, request.keys)) {
    if (withProject) {
      throw new BackupError(
        `${backup.path}: is not authenticated, so it has no project. Nothing was changed`,
        "get the project from Git, and omit --with-project",
      );
    }
    log(
      `warning: the backup is not authenticated. Whoever can write to ${backup.destination.store.root} can have forged it, with code that the preview runs.`,
    );
    if (request.allowsUnauthenticated !== true) {
      if (!terminal.isInteractive) {
        throw new BackupError(
          `${backup.path}: needs a confirmation. Nothing was changed`,
          `run the command on a terminal. Or, if only you can write there: ${command}${request.forgetsPending ? " --forget-pending" : ""} --allow-unauthenticated --remote ${shellWord(backup.destination.store.root)} --at ${backup.time.toISOString()}`,
        );
      }
      if (!(await terminal.confirm("Restore it?")))
        throw new BackupError("not confirmed: nothing was changed");
    }
  }
  requireRestorable(archive, request.forgetsPending, await pulumi.version(), command);
  const archivedState = parseState(archive.state);
  const expected = comparableState(archivedState);

  await removeStaleLocks(context, archive);
  const exists = (await pulumi.stacks()).some(({ name }) => name === stack);
  const currentText = exists ? await pulumi.stateText() : undefined;
  const current = currentText === undefined ? undefined : parseState(currentText);
  const isRestored = current !== undefined && isDeepStrictEqual(comparableState(current), expected);
  const overwrites = current !== undefined && !isEmpty(current) && !isRestored;
  if (overwrites && !replaces) {
    throw new BackupError(
      `the stack '${stack}' has ${current.deployment.resources.length} resources that differ from the ` +
        "backup. Nothing was changed. Fix, to overwrite them:\n" +
        `  ${command} --replace`,
    );
  }
  if (overwrites || withProject) saveReplaced(context, currentText, archive);
  // Before the state, which stays outdated until both are restored.
  const written = withProject ? replaceProject(context, archive) : [];
  // The next run finds the packages restored.
  requireCurrentImports(directory, packageNotes(directory, written));
  restoreStackFile(archive, context);
  // The stack file can be new here, and its salt selects the passphrase.
  useStoredPassphrase(stack, directory);
  restoreFilesBeside(archive, context);
  if (!exists) await createStack(context);
  log(`importing ${archivedState.deployment.resources.length} resources …`);
  await pulumi.importState(archive.state);
  if (!isDeepStrictEqual(comparableState(await pulumi.state()), expected)) {
    throw new BackupError(
      `the state of '${stack}' differs from the backup after the import`,
      "compare them, see " +
        `"Without this program" in docs/runbooks/disaster.md#the-state-is-lost-or-corrupted, and: pulumi stack export --stack ${stack}`,
    );
  }
  log(`${stack}: restored to ${archive.time.toISOString()}`);
  return written;
}
