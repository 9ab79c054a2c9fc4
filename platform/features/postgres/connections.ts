import { editFix } from "../../../config/problems/fix";
import type { Problem } from "../../../config/problems/problem";
import { type Database, majorVersionOf } from "./databases";
import type { Postgres } from "./schema";

/** The parts of a cluster that decide how its connections are shared. */
interface Shared {
  readonly image: string;
  readonly databases: readonly Database[];
}

/** `superuser_reserved_connections`, for the operator. */
const superuserConnections = 3;
/** Also for the exporter of metrics and for a restore, which are no superusers. */
const withheld = superuserConnections + 5;

/** The most that one user can get. */
export const highestLimit = (maxConnections: number): number => maxConnections - withheld;

/** The limits do not add up to `maxConnections`: most applications need few connections most of the time. */
export function connectionLimit(
  { connections, connectionPercent = 50 }: Database,
  { databases }: Shared,
  { maxConnections }: Postgres,
): number {
  if (connections !== undefined) return connections;
  if (databases.length === 1) return highestLimit(maxConnections);
  return Math.floor((maxConnections * connectionPercent) / 100);
}

/** The fix keeps each user's share, so that none can take the connections of the others. */
export const burstWarnings = (cluster: Shared, own: Postgres): readonly Problem[] =>
  cluster.databases.flatMap((database) => {
    const { app, path, connections, connectionPercent = 50, peakConnections: peak = 0 } = database;
    const limit = connectionLimit(database, cluster, own);
    if (peak <= limit) return [];
    const total = cluster.databases.length > 1 ? (peak * 100) / connectionPercent : peak + withheld;
    const edits = [
      connections !== undefined && `remove hybrid:${path}.connections`,
      total > own.maxConnections && `set hybrid:postgres.maxConnections to at least ${total}`,
    ];
    const message = `'${app}' opens up to ${peak} database connections, and its limit is ${limit}: a burst of requests can fail (docs/applications/data.md#bursts)`;
    return { path, message, ...editFix(edits.filter(Boolean).join(", and ")) };
  });

/** The last free connections, which only users with `hasPriority` get. */
export function reservedConnections({ image, databases }: Shared, own: Postgres): number {
  // PostgreSQL 15 does not start with the setting, and an upgrade starts the former version once more.
  const isSupported = (majorVersionOf(image) ?? 0) >= 16 && own.majorUpgrade !== true;
  const isNeeded = databases.some(({ hasPriority }) => hasPriority);
  return isSupported && isNeeded ? Math.floor(own.maxConnections / 5) : 0;
}

/** With so many connections in all, a cluster refuses users without `hasPriority`. */
export const commonConnections = (cluster: Shared, own: Postgres): number =>
  own.maxConnections - superuserConnections - reservedConnections(cluster, own);

/** The part of a `DatabaseRole` about connections. */
export const roleConnections = (database: Database, cluster: Shared, own: Postgres) => ({
  connectionLimit: connectionLimit(database, cluster, own),
  ...(database.hasPriority &&
    reservedConnections(cluster, own) > 0 && { inRoles: ["pg_use_reserved_connections"] }),
});
