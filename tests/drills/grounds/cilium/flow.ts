import type { Protocol } from "../../../support/ciliumPolicies";

/**
 * A connection. Its result is `open`, `closed` if no program listens, `timeout` if a packet was dropped, or an error
 * such as `REFUSED` of a resolver.
 */
export interface Probe {
  readonly host: string;
  /** With 0, the host is only resolved. */
  readonly port: number;
  /** Default: TCP. */
  readonly protocol?: Protocol;
  /** Asks the server for this name. The result is `resolved <address>`. */
  readonly query?: string;
  /** Sends a request. The result is `<status> <workload that answers> <client's address>`. */
  readonly url?: string;
}

export interface Flow extends Omit<Probe, "host"> {
  /** Heading in the report. */
  readonly kind: string;
  /** Matches the ids of workloads. `lan` is a device in the home network. */
  readonly from: RegExp | "nodes" | "visitor" | "lan";
  /** Workloads, a host name, an address, or `nodes`. */
  readonly to: RegExp | string;
  /** The result of the probe. Default: `open`. */
  readonly expected?: RegExp;
  /** The server is outside the cluster. */
  readonly isForeign?: true;
}
