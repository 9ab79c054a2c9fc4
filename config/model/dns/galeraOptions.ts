/** Settings of a Galera cluster whose nodes are connected over the internet. */
export interface GaleraOptions {
  /** Interval of keepalive messages. Must be longer than the longest round trip. */
  readonly keepaliveSeconds: number;
  /** Silence after which the other nodes may agree to remove a node. Writes wait that long. */
  readonly suspectSeconds: number;
  /** Silence after which a node is removed without agreement. */
  readonly inactiveSeconds: number;
  /** Maximum time for the remaining nodes to agree on the new membership. */
  readonly installSeconds: number;
  /** Size of the cache of recent writes, from which a node gets an incremental state transfer. */
  readonly gcacheMiB: number;
  /** Length of a node's queue of received writes above which the other nodes wait. */
  readonly flowControlLimit: number;
}

/** Galera accepts fractions of a second only in ISO 8601 durations. */
const duration = (seconds: number): string => `PT${seconds}S`;

/**
 * Galera provider options that all nodes share. mariadb-operator adds the addresses of each node and
 * rejects `ist.recv_addr`.
 */
export const galeraProviderOptions = (
  settings: GaleraOptions,
): Readonly<Record<string, string>> => ({
  "evs.keepalive_period": duration(settings.keepaliveSeconds),
  "evs.suspect_timeout": duration(settings.suspectSeconds),
  "evs.inactive_timeout": duration(settings.inactiveSeconds),
  "evs.install_timeout": duration(settings.installSeconds),
  "gcache.size": `${settings.gcacheMiB}M`,
  // After a crash, a node can still send incremental state transfers.
  "gcache.recover": "yes",
  "gcs.fc_limit": String(settings.flowControlLimit),
  // After a power failure of all nodes, the cluster forms again without a manual bootstrap.
  "pc.recovery": "true",
});

interface GaleraProblem {
  readonly setting: keyof GaleraOptions;
  readonly message: string;
  /** The smallest valid value. */
  readonly minimum: number;
}

/** Timeouts that contradict each other. Timeouts that are undefined are not checked. */
export function galeraProblems({
  keepaliveSeconds = Number.NaN,
  suspectSeconds = Number.NaN,
  inactiveSeconds = Number.NaN,
  installSeconds = Number.NaN,
}: {
  readonly [Key in keyof GaleraOptions]?: GaleraOptions[Key] | undefined;
}): readonly GaleraProblem[] {
  const problems: GaleraProblem[] = [];
  if (suspectSeconds < 3 * keepaliveSeconds) {
    problems.push({
      setting: "suspectSeconds",
      message: `expected at least three times keepaliveSeconds (${keepaliveSeconds}), so that one lost packet has no effect, got ${suspectSeconds}`,
      minimum: 3 * keepaliveSeconds,
    });
  }
  if (inactiveSeconds <= suspectSeconds) {
    problems.push({
      setting: "inactiveSeconds",
      message: `expected more than suspectSeconds (${suspectSeconds}), got ${inactiveSeconds}`,
      minimum: suspectSeconds + 1,
    });
  }
  if (installSeconds < inactiveSeconds) {
    problems.push({
      setting: "installSeconds",
      message: `expected at least inactiveSeconds (${inactiveSeconds}), got ${installSeconds}`,
      minimum: inactiveSeconds,
    });
  }
  return problems;
}
