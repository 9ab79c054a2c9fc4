import { checksumOf } from "../../base/files/checksum";
import { BackupError } from "../../stack/bucket/backupError";
import { type Archive, readArchive, writeArchive } from "./archive";
import type { Descent } from "./descent";
import type { Destination } from "./destinations";
import { decrypt, encrypt } from "./encryption";
import { descentPath, objectPath, unverifiedPath } from "./objectName";
import { expiredBackups } from "./retention";

const megabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(2)} MB`;

/**
 * Uploads an archive under a temporary name, downloads and decrypts it, and then renames it.
 *
 * @returns a description for the log
 * @throws BackupError if the remote does not return the same bytes
 */
export async function uploadVerified(
  archive: Archive,
  descent: Descent,
  { store: remote }: Destination,
  recipients: readonly string[],
): Promise<string> {
  const text = writeArchive(archive);
  const { ciphertext, oneTimeIdentity } = await encrypt(text, recipients);
  const name = { ...archive, checksum: checksumOf(ciphertext) };
  const unverified = unverifiedPath(name);
  await remote.upload(unverified, ciphertext);
  const downloaded = await remote.download(unverified);
  const isEqual = checksumOf(downloaded) === name.checksum;
  if (!isEqual || (await decrypt(downloaded, [oneTimeIdentity])) !== text) {
    throw new BackupError(
      `'${remote.root}' returned other bytes than were uploaded to ${unverified}. ` +
        "Earlier backups were not changed",
      "run the command again",
    );
  }
  readArchive(text);
  await remote.upload(descentPath(name, descent), Buffer.from(objectPath(name)));
  await remote.accept(unverified, name);
  const path = objectPath(name);
  const stored = (await remote.list()).find((backup) => backup.path === path);
  if (stored?.sizeBytes !== ciphertext.length) {
    throw new BackupError(
      `'${remote.root}' does not list ${path} with its full size`,
      "run the command again",
    );
  }
  return `uploaded and verified ${path} (${megabytes(ciphertext.length)})`;
}

const failedUploadMilliseconds = 86_400_000;

/** Deletes expired backups of a stack, and failed uploads that are more than a day old. */
export async function removeExpired(
  { project, stack }: Archive,
  { store: remote, keep }: Destination,
  log: (line: string) => void,
): Promise<void> {
  const now = new Date();
  const backups = (await remote.list()).filter(
    (backup) => backup.project === project && backup.stack === stack,
  );
  const verified = backups.filter(({ isVerified }) => isVerified);
  const failedUploads = backups.filter(
    ({ isVerified, time }) =>
      !isVerified && now.getTime() - time.getTime() > failedUploadMilliseconds,
  );
  const removed = [...expiredBackups(verified, keep, now), ...failedUploads];
  await remote.remove(
    removed.flatMap((backup) => [
      backup.path,
      ...(backup.descent ? [descentPath(backup, backup.descent)] : []),
    ]),
  );
  for (const { path } of removed) log(`${stack}: deleted ${path}`);
}
