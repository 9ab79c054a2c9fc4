import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Lease, Node } from "../../../base/kubernetes/kinds/builtIn";
import { findNamed, labelOf, nameOf } from "../../stack/cluster/objects";

/** A kubelet and an API server renew their Lease every 10 seconds, and a node is ready for 50 more. */
export const leaseSeconds = 90;

export const renewalOf = (lease: Lease | undefined): string => lease?.spec?.renewTime ?? "";

/** What is known about the time at which the lists were read. */
export interface Timing {
  /** By how much the API server's clock is ahead of this machine. Undefined if it has not told. */
  readonly serverAheadSeconds?: number | undefined;
  /** How long it took. A broken connection can make the first list minutes older than the last. */
  readonly seconds?: number;
}

interface Lists {
  readonly nodes: readonly Node[];
  readonly heartbeats: readonly Lease[];
  readonly systemLeases: readonly Lease[];
}

/** Compares the clocks of this machine, the API server and the nodes by their Leases. */
export class Clocks {
  /** The Leases that the API servers write about themselves. */
  public readonly serverLeases: readonly Lease[];
  /** How long the cluster has stored nothing; undefined if it does. */
  public readonly frozenSeconds: number | undefined;

  public constructor(
    private readonly lists: Lists,
    /** Of this machine, in milliseconds. */
    private readonly time: number,
    private readonly timing: Timing,
  ) {
    this.serverLeases = lists.systemLeases.filter(
      (lease) => labelOf(lease, "apiserver.kubernetes.io/identity") === "kube-apiserver",
    );
    this.frozenSeconds = this.#secondsWithoutWrite();
  }

  /** The seconds by which the clock of a ready node is ahead of this machine. 0 for a small difference. */
  public skewOf(node: string): number {
    const skew = -this.#localSecondsSince(renewalOf(findNamed(this.lists.heartbeats, node)));
    return this.#isReady(node) && Math.abs(skew) > leaseSeconds ? skew : 0;
  }

  /** Infinite without a timestamp. @param node whose clock has written it; by default the API server */
  public secondsSince(timestamp: string | undefined, node?: string): number {
    if (!timestamp) return Infinity;
    return this.#localSecondsSince(timestamp) + this.#aheadSeconds(node);
  }

  #localSecondsSince(timestamp: string): number {
    return (this.time - Date.parse(timestamp)) / 1_000;
  }

  #isReady(node: string): boolean {
    return isReady(findNamed(this.lists.nodes, node));
  }

  /**
   * The API server that has answered renews a Lease by its own clock, so one Lease at least is current by that clock,
   * whatever the other clocks show.
   */
  #secondsWithoutWrite(): number | undefined {
    const { serverAheadSeconds = 0, seconds = 0 } = this.timing;
    const ofReadyNodes = this.lists.heartbeats.filter((lease) => this.#isReady(nameOf(lease)));
    const ages = [...this.serverLeases, ...ofReadyNodes]
      .map((lease) => this.#localSecondsSince(renewalOf(lease)) + serverAheadSeconds)
      // A clock that is ahead has left its last renewal in the future.
      .filter((age) => age > -leaseSeconds);
    const youngest = Math.min(...ages);
    return ages.length > 0 && youngest > leaseSeconds + seconds ? youngest : undefined;
  }

  /** Only a Lease that advances shows the clock of its node. */
  #aheadSeconds(node: string | undefined): number {
    const { serverAheadSeconds } = this.timing;
    if (this.frozenSeconds !== undefined) return serverAheadSeconds ?? 0;
    if (node !== undefined && this.#isReady(node) && findNamed(this.lists.heartbeats, node))
      return this.skewOf(node);
    if (serverAheadSeconds === undefined) return this.skewOf(this.#controlPlane());
    return Math.abs(serverAheadSeconds) > leaseSeconds ? serverAheadSeconds : 0;
  }

  #controlPlane(): string {
    const label = "node-role.kubernetes.io/control-plane";
    return nameOf(
      this.lists.nodes.find((node) => isReady(node) && label in (node.metadata?.labels ?? {})),
    );
  }
}
