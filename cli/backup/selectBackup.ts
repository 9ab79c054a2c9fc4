import { parseState, pendingOperations } from "../../config/pulumi/state";
import { isOlder } from "../../config/versions";
import { shellWord } from "../shared/shell";
import { type Archive, readArchive } from "./archive";
import { BackupError } from "./backupError";
import { checksumOf } from "./checksum";
import { decrypt, WrongIdentityError } from "./encryption";
import { projectName } from "./projectFiles";
import type { BackupStore, StoredBackup } from "./remote";
import type { RestoreContext, RestoreRequest } from "./restoreRequest";

const formatBackup = ({ time, path }: StoredBackup): string => `  ${time.toISOString()}  ${path}`;

/**
 * The newest backup of the stack that was created at or before the requested time.
 *
 * @throws BackupError that lists the existing backups
 */
export async function selectBackup(
  { stack, at }: RestoreRequest,
  { remote, directory }: RestoreContext,
): Promise<StoredBackup> {
  const project = projectName(directory);
  const verified = (await remote.list()).filter(({ isVerified }) => isVerified);
  const backups = verified.filter((one) => one.project === project && one.stack === stack);
  const selected = backups.findLast(({ time }) => time <= at);
  if (selected !== undefined) return selected;
  const [oldest] = backups;
  if (oldest !== undefined) {
    throw new BackupError(
      [
        `'${stack}' has no backup from ${at.toISOString()} or earlier. Its backups are:`,
        ...backups.map(formatBackup),
        `Fix: select one with --at, for example: hybrid state restore --stack ${stack} --at ${oldest.time.toISOString()}`,
      ].join("\n"),
    );
  }
  const others = [...new Set(verified.map((one) => `${one.project}/${one.stack}`))];
  const otherStack = others[0]?.split("/")[1];
  throw new BackupError(
    otherStack === undefined
      ? `'${remote.root}' contains no backups. Fix: check the remote with: rclone lsf --recursive ${shellWord(remote.root)}`
      : `'${remote.root}' has no backup of ${project}/${stack}, only of ${others.join(", ")}.\n` +
          "Fix, if the stack was renamed: restore it under its old name, then rename it:\n" +
          `  hybrid state restore --stack ${otherStack}\n  pulumi stack rename ${stack} --stack ${otherStack}`,
  );
}

/** Downloads, decrypts and checks a backup. @throws BackupError */
export async function readBackup(
  backup: StoredBackup,
  { stack, identities }: Pick<RestoreRequest, "stack" | "identities">,
  { remote }: { readonly remote: Pick<BackupStore, "download"> },
): Promise<Archive> {
  try {
    const ciphertext = await remote.download(backup.path);
    if (checksumOf(ciphertext) !== backup.checksum) {
      throw new BackupError("is corrupted: its checksum differs from the one in its name");
    }
    const archive = readArchive(await decrypt(ciphertext, identities));
    const { project, stack: archivedStack, time } = archive;
    const matchesName =
      project === backup.project &&
      archivedStack === backup.stack &&
      time.getTime() === backup.time.getTime();
    if (!matchesName) {
      throw new BackupError(
        `is corrupted: it contains ${project}/${archivedStack} of ${time.toISOString()}`,
      );
    }
    return archive;
  } catch (error) {
    if (error instanceof WrongIdentityError) {
      throw new BackupError(
        `${backup.path}: ${error.message}. Fix: use the identity file of one of the recipients ` +
          "from the time of the backup: --identity <file>",
      );
    }
    if (!(error instanceof BackupError)) throw error;
    const before = new Date(backup.time.getTime() - 1).toISOString();
    throw new BackupError(
      `${backup.path}: ${error.message}\n` +
        `To restore the previous backup: hybrid state restore --stack ${stack} --at ${before}`,
    );
  }
}

/** @throws BackupError if the restored state would differ from the backup */
export function requireRestorable(
  archive: Archive,
  { stack, forgetsPending }: RestoreRequest,
  installedVersion: string,
): void {
  const { pulumiVersion } = archive;
  if (isOlder(installedVersion, pulumiVersion)) {
    throw new BackupError(
      `the backup was created by Pulumi ${pulumiVersion}, but the older ${installedVersion} is installed. Fix:\n` +
        `  curl -fsSL --proto '=https' https://get.pulumi.com | sh -s -- --version ${pulumiVersion}`,
    );
  }
  const pending = pendingOperations(parseState(archive.state));
  if (pending.length === 0 || forgetsPending) return;
  throw new BackupError(
    [
      "the backup contains pending operations of an interrupted run:",
      ...pending.map((operation) => `  ${operation}`),
      "'pulumi stack import' drops them. 'hybrid recover' then finds resources that exist, so run it before 'hybrid up'. Fix:",
      `  hybrid state restore --stack ${stack} --forget-pending && hybrid recover --stack ${stack}`,
    ].join("\n"),
  );
}
