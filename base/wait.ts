import { setTimeout as sleep } from "node:timers/promises";
import { problemOfError } from "./fixableError";
import { messageOf } from "./messageOf";

/* The wait of the commands and of the hooks. Each caller states its limit, what it tolerates, and what it prints. */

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

/** The result of a look that finds the wanted state, which must still last for a while. The limit does not end it. */
export class Settling extends NotYet {}

/** A wait after a look that has to be repeated. */
export interface Pending {
  /** That of the `NotYet`, or the problem of the error. */
  readonly reason: string;
  /** The tolerated error, if the look has failed. */
  readonly error?: unknown;
  readonly isSettling: boolean;
  readonly elapsedSeconds: number;
  /** The number of looks so far. */
  readonly looks: number;
}

/** The reason with the fix of a failed look, for a wait whose own fix does not help then. */
export const fullReason = ({ reason, error }: Pending): string =>
  error === undefined ? reason : messageOf(error);

export interface PollOptions<T> {
  readonly seconds: number;
  /** The pause between two looks. */
  readonly pollSeconds: number;
  /** Which errors of a look mean "not yet". Any other error ends the wait. */
  readonly tolerates: (error: unknown) => boolean;
  /** Throws the error for the end of the time, or returns the result of the wait. */
  readonly onTimeout: (pending: Pending) => T | Promise<T>;
  /** Runs before each pause. */
  readonly onPending?: (pending: Pending) => void;
  readonly signal?: AbortSignal | undefined;
  readonly clock?: Clock;
}

const systemClock: Clock = {
  milliseconds: () => Date.now(),
  sleep: (milliseconds, signal) => sleep(milliseconds, undefined, signal && { signal }),
};

class FailedLook extends NotYet {
  public constructor(public readonly error: unknown) {
    super(problemOfError(error));
  }
}

/** Repeats a look until it returns something else than `NotYet`. */
export async function poll<T>(
  look: () => Promise<T | NotYet>,
  options: PollOptions<NoInfer<T>>,
): Promise<T> {
  const { seconds, pollSeconds, tolerates, signal, clock = systemClock } = options;
  const start = clock.milliseconds();
  for (let looks = 1; ; looks += 1) {
    const result = await look().catch((error: unknown) => {
      if (!tolerates(error)) throw error;
      return new FailedLook(error);
    });
    if (!(result instanceof NotYet)) return result;
    signal?.throwIfAborted();
    const elapsedSeconds = (clock.milliseconds() - start) / 1_000;
    const error = result instanceof FailedLook ? result.error : undefined;
    const isSettling = result instanceof Settling;
    const pending = { reason: result.reason, error, isSettling, elapsedSeconds, looks };
    if (elapsedSeconds > seconds && !isSettling) return options.onTimeout(pending);
    options.onPending?.(pending);
    await clock.sleep(pollSeconds * 1_000, signal);
  }
}
