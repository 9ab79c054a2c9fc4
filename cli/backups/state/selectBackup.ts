import { parseState, pendingOperations } from "../../../base/pulumi/state";
import { shellWord } from "../../../base/shell";
import { isOlder } from "../../../base/versions";
import { checksumOf } from "../../base/files/checksum";
import { BackupError } from "../../stack/bucket/backupError";
import type { Log } from "../data/holder";
import { type Archive, readArchive } from "./archive";
import { isAuthentic, type OwnerKeys } from "./authentication";
import { type Destinations, listBackups, type ListedBackup } from "./destinations";
import { decrypt, WrongIdentityError } from "./encryption";
import { LaterReleaseError, laterReleaseIn } from "./laterRelease";
import { furthestAhead } from "./newest";
import { objectPath } from "./objectName";
import type { StoredBackup } from "./remote";

export interface BackupChoice {
  /** Takes the newest backup from this time or earlier. */
  readonly at: Date;
  /** age identities. One that belongs to a recipient of the backup is enough. */
  readonly identities: readonly string[];
  readonly keys: OwnerKeys;
}

interface Selection extends BackupChoice {
  readonly stack: string;
  readonly project: string;
  /** The command line to which a fix adds `--at`. */
  readonly command: string;
  /** The caller writes the project, whose lock file can install a later release. */
  readonly withProject?: boolean;
}

/** @throws LaterReleaseError unless this release can write a project that installs the later one */
function readSupported(text: string, { keys, withProject }: Selection): Archive {
  const later = laterReleaseIn(text, keys);
  if (later === undefined) return readArchive(text);
  try {
    const archive = readArchive(text);
    if (withProject && !later.isClone && archive.content?.files["package-lock.json"])
      return archive;
  } catch {
    // Its format is unknown.
  }
  throw new LaterReleaseError(later);
}

const formatBackup = ({ time, path }: StoredBackup): string => `  ${time.toISOString()}  ${path}`;

/**
 * The newest backup of the stack that was created at or before the requested time: by descent, if the last one records it.
 *
 * @throws BackupError that lists the existing backups
 */
export async function selectStateBackup(
  { project, stack, at, command }: Selection,
  sources: Destinations,
  log: Log,
): Promise<ListedBackup> {
  const roots = sources.all.map(({ store }) => store.root);
  log(`searching for backups on ${roots.join(" and ")} …`);
  const listed = await listBackups(sources);
  const verified = listed.backups.filter(({ isVerified }) => isVerified);
  const backups = verified.filter((backup) => backup.project === project && backup.stack === stack);
  if (listed.errors.length > 0 && backups.length === 0)
    throw new BackupError(listed.errors.join("\n"), undefined, {
      summary: listed.summaries.join("\n"),
    });
  for (const error of listed.errors)
    log(`warning: a place that was not searched can have a newer backup: ${error}`);
  const earlier = backups.filter(({ time }) => time <= at);
  const selected = earlier.at(-1)?.descent ? furthestAhead(earlier) : earlier.at(-1);
  if (selected !== undefined) return selected;
  const [oldest] = backups;
  if (oldest !== undefined) {
    const title = `'${stack}' has no backup from ${at.toISOString()} or earlier. Its backups are:`;
    throw BackupError.withAdvice(
      [title, ...backups.map(formatBackup)].join("\n"),
      `\nFix: select one with --at, for example: ${command} --at ${oldest.time.toISOString()}`,
    );
  }
  const others = [...new Set(verified.map((backup) => `${backup.project}/${backup.stack}`))];
  const [root = ""] = roots;
  const otherStack = others[0]?.split("/")[1];
  if (otherStack === undefined) {
    const fix = sources.all[0]?.store.isBucket
      ? "check the bucket and the prefix"
      : `check the remote with: rclone lsf --recursive ${shellWord(root)}`;
    throw new BackupError(`'${root}' contains no backups`, fix);
  }
  throw BackupError.withAdvice(
    `'${root}' has no backup of ${project}/${stack}, only of ${others.join(", ")}`,
    ".\nFix, if the stack was renamed: restore it under its old name, then rename it:\n" +
      `  hybrid state restore --stack ${otherStack}\n  pulumi stack rename ${stack} --stack ${otherStack}`,
  );
}

/** Downloads, decrypts and checks a backup. One in the bucket must be authenticated. @throws BackupError */
export async function readBackup(
  backup: ListedBackup,
  selection: Selection,
  log: Log,
): Promise<Archive> {
  const { identities, keys, command } = selection;
  const { store } = backup.destination;
  const before = new Date(backup.time.getTime() - 1).toISOString();
  log(`downloading ${backup.path} …`);
  try {
    const ciphertext = await store.download(backup.path);
    if (checksumOf(ciphertext) !== backup.checksum) {
      throw new BackupError("is corrupted: its checksum differs from the one in its name");
    }
    const archive = readSupported(await decrypt(ciphertext, identities), selection);
    const { project, stack, time } = archive;
    if (objectPath({ ...backup, project, stack, time }) !== objectPath(backup))
      throw new BackupError(
        `is corrupted: it contains ${project}/${stack} of ${time.toISOString()}`,
      );
    if (isAuthentic(archive, keys) || !store.isBucket) return archive;
    if (archive.hmac === undefined) {
      throw BackupError.beforeAnyChange(
        "is forged: it is not authenticated, and hybrid writes no such backup to the bucket",
        "rotate the key of the bucket",
      );
    }
    throw BackupError.beforeAnyChange(
      "cannot be authenticated without the 'authenticationKey' of the sheet, or it is forged",
      "hybrid state fetch",
    );
  } catch (error) {
    if (error instanceof WrongIdentityError) {
      throw new BackupError(
        `${backup.path}: ${error.message}`,
        "use the identity file of one of the recipients " +
          `from the time of the backup: --identity <file>. If the backup is forged: ${command} --at ${before}`,
      );
    }
    if (!(error instanceof BackupError) || error instanceof LaterReleaseError) throw error;
    throw new BackupError(
      `${backup.path}: ${error.message}\n` +
        `To restore the previous backup: ${command} --at ${before}`,
      undefined,
      { summary: `${backup.path}: ${error.summary}` },
    );
  }
}

/** @throws BackupError if the restored state would differ from the backup */
export function requireRestorable(
  archive: Archive,
  forgetsPending: boolean,
  installedVersion: string,
  command: string,
): void {
  const { stack, pulumiVersion } = archive;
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
      "the backup contains pending operations of an interrupted deployment:",
      ...pending.map((operation) => `  ${operation}`),
      "'pulumi stack import' drops them. 'hybrid recover' then finds resources that exist, so run it before 'hybrid up'. Fix:",
      `  ${command} --forget-pending && hybrid recover --stack ${stack}`,
    ].join("\n"),
  );
}
