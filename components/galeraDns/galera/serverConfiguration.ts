import type { Settings } from "../../../config/sections/settings";
import { type Version, isAtLeast } from "../version";

export interface ServerSettings {
  /** Release of MariaDB, such as 11.8.8. */
  readonly version: Version;
  /** Cache for data and indexes. */
  readonly bufferPoolMiB: number;
  /** Connections of all clients together. `accounts` limits those of each account. */
  readonly maxConnections: number;
}

/** MariaDB settings of a stack file. */
export const serverSettings = ({
  versions,
  databaseMemoryMiB,
}: Settings["dns"]): ServerSettings => ({
  version: versions.mariaDb,
  // All zones fit into a third. Backups and state transfers to other Galera nodes need the rest.
  bufferPoolMiB: Math.floor(databaseMemoryMiB / 3),
  maxConnections: 200,
});

type Options = Readonly<Record<string, string | number>>;

const releaseOptions = (version: Version): Options => ({
  // The default differs between the releases that have this option.
  ...(isAtLeast(version, "10.11.8") && { innodb_snapshot_isolation: "ON" }),
});

/**
 * MariaDB options of every Galera node: the text of `spec.myCnf` in a MariaDB object. The operator adds
 * addresses, the Galera provider and the binary log format.
 */
export function serverConfiguration(settings: ServerSettings): string {
  const { version, bufferPoolMiB, maxConnections } = settings;
  const options: Options = {
    // A Galera node without quorum still answers reads, so the name server on its VPS works.
    wsrep_dirty_reads: "ON",
    // Retries a commit that conflicts with one on another Galera node before the client gets an error.
    wsrep_retry_autocommit: 5,
    // Flushes each commit to disk, so a power failure at home loses no acknowledged write.
    innodb_flush_log_at_trx_commit: 1,
    innodb_buffer_pool_size: `${bufferPoolMiB}M`,
    max_connections: maxConnections,
    // Resolving client names would make the database depend on the DNS that it serves.
    skip_name_resolve: "ON",
    performance_schema: "OFF",
    ...releaseOptions(version),
  };
  const lines = Object.entries(options).map(([name, value]) => `${name}=${value}`);
  return ["[mariadb]", ...lines, ""].join("\n");
}
