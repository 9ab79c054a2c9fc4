// @lazyImports
import { ApiError, UnreachableError } from "../../components/kubernetes/connection";
import { FixableError } from "../../config/base/fixableError";
import { messageOf } from "../../config/base/messageOf";
import { NoResponseError } from "./http/request";

export interface Clock {
  /** Since any fixed moment. */
  readonly milliseconds: () => number;
  /** Rejects when the signal is aborted. */
  readonly sleep: (milliseconds: number, signal?: AbortSignal) => Promise<void>;
}

/** The result of a look that has to be repeated. */
export class NotYet {
  /** @param reason such as `pod wiki/wiki-0 is not ready` */
  public constructor(public readonly reason = "") {}
}

export interface WaitOptions {
  /** Follows "waiting for": `the end of the pods of wiki`. */
  readonly what: string;
  /** With `Infinity`, only the lines of progress show that it still waits. */
  readonly seconds: number;
  /** For the error at the end of the time. */
  readonly fix?: string;
  readonly pollSeconds?: number;
  /** Which errors of a look mean "not yet". Default: `isTransient`. */
  readonly tolerates?: (error: unknown) => boolean;
  /** In place of Ctrl-C. With `null`, nothing ends the wait early, as a clean-up needs. */
  readonly signal?: AbortSignal | null;
  /** The caller shows the progress. */
  readonly isSilent?: boolean;
}

export class WaitTimeoutError extends FixableError {}

/** Whether the same request can succeed later. A refusal, such as 401 or 403, cannot. */
export const isTransient = (error: unknown): boolean =>
  error instanceof UnreachableError ||
  error instanceof NoResponseError ||
  (error instanceof ApiError && (error.status >= 500 || error.status === 429));

/** For a look by `kubectl` or an operator, whose errors are only texts: every failure but a refusal can pass. */
export const mayPass = (error: unknown): boolean =>
  error instanceof ApiError
    ? isTransient(error)
    : !/must be logged in|is forbidden|\((Forbidden|Unauthorized)\)/.test(messageOf(error));

const progressSeconds = 30;

/** All waiting of a command. */
export class Wait {
  public constructor(
    public readonly clock: Clock,
    private readonly interruption: AbortSignal,
    private readonly say: (line: string) => void,
  ) {}

  /**
   * Repeats a look until it returns something else than `NotYet`. A look that fails is "not yet", too.
   *
   * @throws WaitTimeoutError with the last reason
   */
  public async until<T>(look: () => Promise<T | NotYet>, options: WaitOptions): Promise<T> {
    const { what, seconds, fix, pollSeconds = 0.5, tolerates = isTransient } = options;
    const signal = options.signal === null ? undefined : (options.signal ?? this.interruption);
    const start = this.clock.milliseconds();
    let shownAt = 0;
    for (;;) {
      const result = await look().catch((error: unknown) => {
        if (!tolerates(error)) throw error;
        return new NotYet(messageOf(error).replace(/\. Fix: .*/s, ""));
      });
      if (!(result instanceof NotYet)) return result;
      signal?.throwIfAborted();
      const elapsed = (this.clock.milliseconds() - start) / 1_000;
      const reason = result.reason && `: ${result.reason}`;
      if (elapsed > seconds) {
        throw new WaitTimeoutError(
          `waited ${seconds} s for ${what}${reason}${fix === undefined ? "" : `. Fix: ${fix}`}`,
        );
      }
      if (!options.isSilent && elapsed - shownAt >= progressSeconds) {
        shownAt = elapsed;
        this.say(`  waiting for ${what}, ${elapsed.toFixed(0)} s${reason}`);
      }
      await this.clock.sleep(pollSeconds * 1_000, signal);
    }
  }
}
