import type { Store } from "./store";

export interface RepeatedFault {
  /** Number of requests that fail. */
  readonly times: number | "until removed";
}

/** Faults for future requests. They are in the store, because each plugin is a process of its own. */
export class FaultQueue<F extends RepeatedFault> {
  public constructor(
    private readonly store: Store,
    private readonly kind: string,
  ) {}

  /** @returns an id for `remove` */
  public inject(fault: F): string {
    const id = `${this.store.next(this.kind)}`;
    this.store.collection<F>(this.kind).put(id, fault);
    return id;
  }

  /** Removes a fault. Succeeds if it no longer exists. */
  public remove(id: string): void {
    this.store.collection<F>(this.kind).remove(id);
  }

  /** The remaining faults, the oldest first. */
  public pending(): readonly F[] {
    return this.store
      .collection<F>(this.kind)
      .entries()
      .map(([, fault]) => fault);
  }

  /**
   * Returns the first matching fault, and counts it. Call it outside the request's transaction, which
   * is rolled back.
   */
  protected takeFirst(matches: (fault: F) => boolean): F | undefined {
    const faults = this.store.collection<F>(this.kind);
    if (faults.entries().length === 0) return undefined;
    return this.store.transaction(() => {
      const [id, fault] = faults.entries().find(([, candidate]) => matches(candidate)) ?? [];
      if (id === undefined || fault === undefined) return undefined;
      if (fault.times === 1) this.remove(id);
      else if (fault.times !== "until removed")
        faults.put(id, { ...fault, times: fault.times - 1 });
      return fault;
    });
  }
}

/** Failures of valid requests. */
export type FaultKind =
  /** No machine of this type is available. */
  | "stockExhausted"
  /** Too many requests. */
  | "rateLimited"
  /** The object was changed by another request. */
  | "conflict"
  /** An earlier action on the object is still running. */
  | "locked"
  | "serverError"
  /** The request was not executed, and there was no response. */
  | "timeout"
  /** The request was executed, but the response was lost. */
  | "answerLost"
  /** The request was accepted, but its task failed. */
  | "taskFailed"
  | "storageFull";

export interface Fault extends RepeatedFault {
  readonly vendor: "hetzner" | "proxmox";
  /** The vendor's name of the request, such as `create_server`. */
  readonly operation: string;
  readonly kind: FaultKind;
}

/** Faults of the vendors' APIs. */
export class Faults extends FaultQueue<Fault> {
  public constructor(store: Store) {
    super(store, "fault");
  }

  /** Returns the kind of the first matching fault, and counts it. */
  public take(vendor: Fault["vendor"], operation: string): FaultKind | undefined {
    return this.takeFirst(
      (candidate) => candidate.vendor === vendor && candidate.operation === operation,
    )?.kind;
  }
}
