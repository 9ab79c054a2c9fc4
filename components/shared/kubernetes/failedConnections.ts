/** An API of a node that this process could not reach. */
export interface FailedConnection {
  readonly host: string;
  readonly port: number;
}

const failed = new Map<string, FailedConnection>();

/** Every client of a node's API reports here, so that each command can look for a common cause at its end. */
export function noteFailedConnection(host: string, port: number): void {
  failed.set(`${host}:${port}`, { host, port });
}

/** The connections that have failed since the last call. */
export function takeFailedConnections(): readonly FailedConnection[] {
  const all = [...failed.values()];
  failed.clear();
  return all;
}
