import { existsSync } from "node:fs";
import { FixableError } from "../../../base/fixableError";
import { messageOf } from "../../../base/messageOf";
import { type PulumiError, withFix } from "../../../base/pulumi/error";
import { type ExportedState, isEmpty, parseState } from "../../../base/pulumi/state";
import { readLossy } from "../../../base/text";
import { readJournal } from "../../backups/loss/journal";
import { sheetAccess } from "../../backups/sheet/access";
import { storedSheet } from "../../backups/sheet/sheet";
import { backUpStateNow } from "../../backups/state/backUp";
import { comparePositions, positionOf } from "../../backups/state/descent";
import { stackSettings } from "../../backups/state/destinations";
import { readIdentities } from "../../backups/state/encryption";
import { LaterReleaseError } from "../../backups/state/laterRelease";
import { restoreAccess, restoreState } from "../../backups/state/restore";
import { readBackup, selectStateBackup } from "../../backups/state/selectBackup";
import { endsWithRunner, hasSettings } from "../../backups/state/settings";
import { hasBucket } from "../../backups/state/stackBucket";
import { UsageError } from "../../base/command/exitCodes";
import { maximumTime } from "../../base/time";
import { askBackend, hasBackend } from "../../deploy/interview/backend";
import { Interview } from "../../deploy/interview/interview";
import { kubernetesAuthority } from "../../deploy/recovery/machineSecrets";
import { identityFile } from "../../stack/passphrase";
import { projectName } from "../../stack/project/pulumiFiles";
import { removeCorruptAttributes } from "../../stack/state/lock";
import { type RestoreInvocation, type RestoreRun, usePassphrase } from "./context";
import { adoptAccess } from "./sheetEdits";

async function logIn({
  directory,
  stack,
  options,
  interruption,
  terminal,
  pulumi,
}: RestoreInvocation): Promise<void> {
  const { env } = process;
  if (options.backend === undefined && hasBackend(directory, env)) return;
  const { backend: former = "file:" } = storedSheet(directory, stack) ?? {};
  const backend = options.backend ?? (former.startsWith("file:") ? "local" : former);
  const dialog = await terminal.dialog();
  const { url, isCurrent } = await askBackend(
    new Interview({ dialog, options: { backend }, env, interruption }),
    directory,
  );
  const explain = (error: PulumiError): Error =>
    withFix(error, "give Pulumi the credentials of this backend, or add --backend local");
  if (!isCurrent) await pulumi.with({ stack: undefined, explain }).runOrFail(["login", url]);
}

/** Why a restore must not build on the state in the backend; undefined if it is as new as the backup. */
export function stateFault(current: ExportedState, backup: ExportedState): string | undefined {
  const [own, saved] = [current, backup].map(({ deployment }) =>
    kubernetesAuthority(deployment.resources),
  );
  if (saved !== undefined && own !== saved) return "has other authorities than its backup";
  return comparePositions(positionOf(current), positionOf(backup)) < 0
    ? "is older than its backup"
    : undefined;
}

/** Restores the state, unless the backend has one, and makes the stack file lead to the backups. */
export async function ensureState(invocation: RestoreInvocation): Promise<void> {
  await restoreMissingState(invocation);
  // Another secrets provider decrypts the key of the stack file only now.
  const access = await sheetAccess(invocation);
  if (access !== undefined) await adoptAccess(invocation, access);
}

async function restoreMissingState(invocation: RestoreInvocation): Promise<void> {
  const { directory, stack, pulumi, terminal } = invocation;
  await logIn(invocation);
  await usePassphrase(invocation);
  removeCorruptAttributes(await pulumi.backendUrl());
  const exists = (await pulumi.stacks()).some(({ name }) => name === stack);
  const current = exists ? await pulumi.state() : undefined;
  const hasState = current !== undefined && !isEmpty(current);
  // The new stack of a move gets its state later.
  if (exists && !hasState && readJournal(invocation)?.movedFrom !== undefined) return;
  const file = identityFile(directory);
  if (!existsSync(file)) {
    if (hasState) return;
    throw new UsageError(
      `${stack}: the backend has no state, and keys/ no age identity`,
      "'pulumi login' to its backend, or: hybrid restore <file with the sheet>",
    );
  }
  const { sources, keys } = await restoreAccess(
    invocation,
    await stackSettings(directory, stack, "restore"),
  );
  const identities = await readIdentities(readLossy(file));
  const request = { stack, identities, keys, at: maximumTime };
  if (!hasState) {
    await restoreState(invocation, {
      ...request,
      sources,
      replaces: false,
      forgetsPending: true,
    });
    return;
  }
  const selection = {
    ...request,
    project: projectName(directory),
    command: `hybrid state restore --stack ${stack}`,
  };
  const quiet = (): void => undefined;
  const archive = await selectStateBackup(selection, sources, quiet)
    .then((backup) => readBackup(backup, selection, quiet))
    .catch((error: unknown) => {
      if (error instanceof LaterReleaseError) throw error;
      terminal.print(`warning: the state was not compared with its backup: ${messageOf(error)}`);
    });
  const fault = archive ? stateFault(current, parseState(archive.state)) : undefined;
  if (fault === undefined) return;
  throw new FixableError(
    `${stack}: the state in the backend ${fault}. Nothing was changed`,
    `name another backend with --backend. To overwrite this state: hybrid state restore --stack ${stack} --replace --with-project`,
  );
}

/** Backs up state and journal to where the sheet leads. Another destination may be at the lost site. */
export async function saveProgress(run: RestoreRun): Promise<void> {
  const { directory, stack, progress } = run;
  if (!hasBucket(directory, stack) && !hasSettings(directory)) return;
  const settings = await stackSettings(directory, stack, "backup");
  const used = settings.usesBucket ? { ...settings, remote: undefined } : settings;
  // As without a destination, the restore continues.
  if (endsWithRunner(used)) return;
  const log = (line: string): void => {
    progress.log(`${line}\n`);
  };
  await progress.phase("backing up the state", () => backUpStateNow(run, { settings: used, log }));
}
