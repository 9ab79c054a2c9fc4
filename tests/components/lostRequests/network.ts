/* A network that loses one request, and a clock that only the pauses of a wait advance. */

const ways = ["never arrives", "is executed, but its answer is lost", "arrives late"] as const;

export interface Loss {
  /** The first request has the number 1. */
  readonly request: number;
  readonly way: (typeof ways)[number];
}

/** Between the deletion of a second pod of Vault, 12 s after a lost first one, and the return of that pod. */
const lateSeconds = 14;

let seconds = 0;
let scheduled: { readonly at: number; readonly action: () => void }[] = [];

export const now = (): number => seconds;

export function after(delaySeconds: number, action: () => void): void {
  scheduled.push({ at: seconds + delaySeconds, action });
}

export function advance(passedSeconds: number): void {
  const end = seconds + passedSeconds;
  for (;;) {
    const [next] = scheduled.filter(({ at }) => at <= end).sort((a, b) => a.at - b.at);
    if (next === undefined) break;
    scheduled = scheduled.filter((entry) => entry !== next);
    seconds = next.at;
    next.action();
  }
  seconds = end;
}

/** In place of `setTimeout` of `node:timers/promises`. A timer with a signal is a limit, which no test reaches. */
export function sleep(milliseconds: number, _?: unknown, options?: { signal?: AbortSignal }) {
  const signal = options?.signal;
  return new Promise<void>((resolve, reject) => {
    if (signal) {
      signal.addEventListener("abort", () => {
        reject(new Error("aborted"));
      });
      return;
    }
    advance(milliseconds / 1_000);
    resolve();
  });
}

export class Network {
  public requests = 0;

  public constructor(private readonly loss?: Loss) {}

  /** @param lose gives the result of the request that is lost */
  public async send<T>(execute: () => T, lose: () => T): Promise<T> {
    this.requests += 1;
    const way = this.requests === this.loss?.request ? this.loss.way : undefined;
    await Promise.resolve();
    if (way === undefined) return execute();
    const executeUnheard = (): void => {
      try {
        execute();
      } catch {
        // The error is a part of the lost answer.
      }
    };
    if (way === "is executed, but its answer is lost") executeUnheard();
    if (way === "arrives late") after(lateSeconds, executeUnheard);
    return lose();
  }
}

/** Runs a hook against a new fake. It returns a function that reads the state, for a moment after the hook. */
export type Scenario = (network: Network) => Promise<() => unknown>;

async function outcomeOf(scenario: Scenario, network: Network): Promise<unknown> {
  [seconds, scheduled] = [0, []];
  try {
    const readState = await scenario(network);
    advance(lateSeconds);
    return readState();
  } catch (error) {
    return String(error);
  }
}

/** Loses each request of an undisturbed run in turn, in each way. */
export async function expectToSurvive(scenario: Scenario, state: unknown): Promise<void> {
  jest.spyOn(Date, "now").mockImplementation(() => seconds * 1_000);
  jest.spyOn(performance, "now").mockImplementation(() => seconds * 1_000);
  jest.spyOn(console, "error").mockImplementation(() => undefined);
  try {
    const undisturbed = new Network();
    expect(await outcomeOf(scenario, undisturbed)).toEqual(state);
    expect(undisturbed.requests).toBeGreaterThan(0);
    for (let request = 1; request <= undisturbed.requests; request += 1) {
      for (const way of ways) {
        const outcome = await outcomeOf(scenario, new Network({ request, way }));
        expect({ request, way, outcome }).toEqual({ request, way, outcome: state });
      }
    }
  } finally {
    jest.restoreAllMocks();
  }
}
