/*
 * The DNS backups of 0.3.0 and earlier: unencrypted copies of the data directory, which mariadb-operator wrote. They are
 * listed with the dumps, and expire like them. CHANGELOG.md has the steps of their restore.
 */

/** A filter of rclone. */
export const dnsDirectoryPattern = "physicalbackup-*";
