import { FixableError } from "../../../base/fixableError";

interface Change {
  /** Name of the node that changes. */
  readonly nodeName: string;
  readonly end: () => void;
  readonly ended: Promise<void>;
}

/**
 * Allows one node at a time to change its machine or its configuration. After a failed
 * change, it rejects all further changes of this run, also with `--continue-on-error`.
 */
export class ChangeLock {
  #failure: string | undefined;
  /** Running and waiting changes by key, in the order of their requests. */
  readonly #changes = new Map<string, Change>();

  /** @param longestChangeSeconds after which a waiting change fails */
  public constructor(private readonly longestChangeSeconds: number) {}

  /**
   * Waits until all earlier changes have ended.
   *
   * @param key URN of the resource that changes
   * @throws Error when an earlier change has failed or does not end
   */
  public async acquire(key: string, nodeName: string, log: (line: string) => void): Promise<void> {
    const earlier = [...this.#changes.values()];
    let end: () => void = () => undefined;
    const ended = new Promise<void>((resolve) => (end = resolve));
    this.#changes.set(key, { nodeName, end, ended });
    try {
      for (const change of earlier) {
        log(`${nodeName}: waiting for the change of ${change.nodeName} to end`);
        await this.#waitFor(change);
      }
      if (this.#failure !== undefined)
        throw new Error(`${nodeName}: not changed. ${this.#failure}`);
    } catch (error) {
      this.release(key);
      throw error;
    }
  }

  async #waitFor(change: Change): Promise<void> {
    let timer: NodeJS.Timeout | undefined;
    const timeout = new Promise<never>((_, reject) => {
      timer = setTimeout(() => {
        const message = `the change of ${change.nodeName} has not ended within ${this.longestChangeSeconds} s`;
        reject(new FixableError(message, `see the error of ${change.nodeName} in this run`));
      }, this.longestChangeSeconds * 1_000);
    });
    await Promise.race([change.ended, timeout]).finally(() => {
      clearTimeout(timer);
    });
  }

  /**
   * Ends a change. Does nothing if the change did not acquire the lock.
   *
   * @param failure why all later changes are rejected
   */
  public release(key: string, failure?: string): void {
    const change = this.#changes.get(key);
    if (change === undefined) return;
    this.#failure ??= failure;
    this.#changes.delete(key);
    change.end();
  }
}
