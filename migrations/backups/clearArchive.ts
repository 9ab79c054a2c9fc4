/*
 * 0.8.0 and earlier wrote PostgreSQL's archive without encryption. The encrypted files continue such an archive in
 * its folder, so each reader takes both forms as one archive, and a recovery can cross the update.
 */

/**
 * The options of an rclone remote that reads both forms, and writes only the encrypted one.
 *
 * @param encrypted the remote of `crypt`
 * @param stored the location below it
 */
export const withClearFiles = (encrypted: string, stored: string): Record<string, string> => ({
  TYPE: "union",
  UPSTREAMS: `${encrypted} ${stored}:ro`,
  CREATE_POLICY: "ff",
  SEARCH_POLICY: "ff",
});

/**
 * In the folder of a cluster: `hybrid backup --test` has restored an encrypted base backup. Without this file, the
 * retention deletes no unencrypted file.
 */
export const testedFile = "encryption-tested";

/** A filter of rclone for the unencrypted base backups in the folder of a cluster. */
export const clearBases = "base/*/data.tar.gz";

/** Whether a file is an unencrypted base backup or WAL segment. A history file has no data, and never expires. */
export const isClearData = (path: string): boolean => /(\.tar|\w{24})\.gz$/.test(path);
