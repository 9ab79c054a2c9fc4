import { existsSync } from "node:fs";
import { messageOf } from "../../../base/messageOf";
import { recoveryVariable } from "../../../config/run/recoveryRun";
import { readLossy } from "../../../base/text";
import { settingsPlace } from "../../../config/problems/wording";
import { readIdentities } from "../../backups/state/encryption";
import { restoreAccess, restoreState } from "../../backups/state/restore";
import { packageNotes } from "../../backups/state/restoreProject";
import { loadBackupSettings } from "../../backups/state/settings";
import { hasBucket } from "../../backups/state/stackBucket";
import { exitCodes } from "../../base/command/exitCodes";
import { parseTime } from "../../base/time";
import { BackupError } from "../../stack/bucket/backupError";
import type { Invocation } from "../../stack/command";
import { identityFile } from "../../stack/passphrase";

type StateRestore = Invocation<{
  readonly remote: string | undefined;
  readonly identity: string | undefined;
  readonly at: string | undefined;
  readonly replace: boolean;
  readonly withProject: boolean;
  readonly forgetPending: boolean;
  readonly allowUnauthenticated: boolean;
}>;

function identityProblems(file: string): readonly string[] {
  if (file === "") {
    return [
      "--identity: missing. Fix: --identity <file>, with the identity file of one of the recipients",
    ];
  }
  if (existsSync(file)) return [];
  return [`--identity: expected an existing file, got "${file}". Fix: correct the path`];
}

export async function run(invocation: StateRestore): Promise<number> {
  const { directory, stack, options } = invocation;
  const identity = options.identity ?? [identityFile(directory)].find(existsSync) ?? "";
  const at = parseTime(options.at);
  const problems = [...identityProblems(identity), ...(at instanceof Date ? [] : [at.problem])];
  const settings = await loadBackupSettings(
    directory,
    { remote: options.remote, hasBucket: hasBucket(directory, stack) },
    "restore",
    problems,
  );
  if (!(at instanceof Date)) throw new BackupError(at.problem);
  const identities = await readIdentities(readLossy(identity)).catch((error: unknown) => {
    throw new BackupError(`${identity}: ${messageOf(error)}`);
  });
  const { ofSheet, ...access } = await restoreAccess(invocation, settings);
  const written = await restoreState(invocation, {
    ...access,
    identities,
    at,
    replaces: options.replace,
    withProject: options.withProject,
    forgetsPending: options.forgetPending,
    allowsUnauthenticated: options.allowUnauthenticated,
  });
  if (ofSheet !== undefined) {
    const keys = [
      ...Object.keys(ofSheet.settings).map((key) => `backup.${key}`),
      ...Object.keys(ofSheet.secrets),
    ];
    invocation.terminal.warn(
      `${settingsPlace(stack)}: differs from the sheet, which has reached the backups, in ${keys.join(", ")}. Fix: 'hybrid restore --stack ${stack}' offers the edit`,
    );
  }
  const [note] = packageNotes(directory, written);
  if (note === undefined) return previewRestored(invocation);
  invocation.terminal.note(note);
  return exitCodes.incomplete;
}

/** Runs a preview. It shows what changed in the program or the cluster after the backup. */
async function previewRestored({ stack, pulumi, terminal }: StateRestore): Promise<number> {
  terminal.print("running a preview …");
  const args = ["preview", "--expect-no-changes", "--diff", "--color=never"];
  // As in `hybrid recover`, a finding does not fail this preview.
  const env = { ...process.env, [recoveryVariable]: "true" };
  const { code, stdout, stderr } = await pulumi.with({ env }).run(args);
  if (code === 0) {
    terminal.print("the preview has no changes");
    return exitCodes.success;
  }
  terminal.print(stdout.trimEnd());
  terminal.note(
    `${stderr}The state of '${stack}' is restored, but the preview above shows changes or an error. It shows what\n` +
      "changed in the program or the cluster after the backup. If it creates resources that already exist:\n" +
      `  hybrid recover --stack ${stack}`,
  );
  return exitCodes.incomplete;
}
