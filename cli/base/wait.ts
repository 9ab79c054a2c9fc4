// @lazyImports
import { ApiError } from "../../components/shared/kubernetes/connection";
import { isLostRequest } from "../../components/shared/kubernetes/lostRequests";
import { FixableError } from "../../base/fixableError";
import { messageOf } from "../../base/messageOf";
import { type Clock, type NotYet, type Pending, poll } from "../../base/wait";
import { NoResponseError } from "./http/request";

export { type Clock, NotYet } from "../../base/wait";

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
  isLostRequest(error) || error instanceof NoResponseError;

const refusalOfKubectl = /must be logged in|is forbidden|\((Forbidden|Unauthorized)\)/;

/** For a look by `kubectl` or an operator, whose errors are only texts: every failure but a refusal can pass. */
export const mayPass = (error: unknown): boolean =>
  error instanceof ApiError ? isTransient(error) : !refusalOfKubectl.test(messageOf(error));

const progressSeconds = 30;

/** All waiting of a command: `poll` with the clock of the command, its Ctrl-C, and its lines of progress. */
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
    const detailOf = ({ reason }: Pending): string => reason && `: ${reason}`;
    let shownAt = 0;
    return poll<T>(look, {
      seconds,
      pollSeconds,
      tolerates,
      signal,
      clock: this.clock,
      onPending: (pending) => {
        if (options.isSilent || pending.elapsedSeconds - shownAt < progressSeconds) return;
        shownAt = pending.elapsedSeconds;
        this.say(`  waiting for ${what}, ${shownAt.toFixed(0)} s${detailOf(pending)}`);
      },
      onTimeout: (pending) => {
        throw new WaitTimeoutError(`waited ${seconds} s for ${what}${detailOf(pending)}`, fix);
      },
    });
  }
}
