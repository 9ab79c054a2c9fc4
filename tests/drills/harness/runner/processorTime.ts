import { readdirSync } from "node:fs";
import { statOf } from "../../../../simulation/runningProcesses";

/** The times of a process, in clock ticks. */
export interface Times {
  readonly pid: number;
  readonly parent: number;
  readonly started: number;
  readonly own: number;
  /** Of the children that it has waited for. */
  readonly children: number;
}

const ticksPerSecond = 100;

function timesOf(pid: number): Times {
  const fields = statOf(pid);
  const at = (index: number): number => Number(fields[index]);
  return { pid, parent: at(1), started: at(19), own: at(11) + at(12), children: at(13) + at(14) };
}

/** Undefined if a process ended meanwhile: its time may not be in that of its parent yet. */
function allTimes(): readonly Times[] | undefined {
  try {
    return readdirSync("/proc").map(Number).filter(Number.isInteger).map(timesOf);
  } catch {
    return undefined;
  }
}

/**
 * The processor time of a process and its descendants, from samples. The kernel's own sum lacks daemons, and all
 * that ends with a namespace. Such a process loses only the time since the last sample.
 */
export class ProcessorTime {
  #known = new Map<number, Times>();
  #ticks = 0;

  public constructor(private readonly pid: number) {}

  /** @returns the seconds so far */
  public sample(all = allTimes() ?? allTimes()): number {
    if (all !== undefined) this.#add(all);
    return this.#ticks / ticksPerSecond;
  }

  #add(all: readonly Times[]): void {
    const earlier = ({ pid, started }: Times): Times | undefined =>
      this.#known.get(pid)?.started === started ? this.#known.get(pid) : undefined;
    const ours = new Set(all.filter((one) => one.pid === this.pid || earlier(one)));
    // The loop also visits the added processes.
    for (const { pid } of ours) for (const one of all) if (one.parent === pid) ours.add(one);
    const ended = new Set(this.#known.values());
    let awaited = 0;
    for (const now of ours) {
      const before = earlier(now);
      if (before) ended.delete(before);
      this.#ticks += now.own - (before?.own ?? 0);
      awaited += now.children - (before?.children ?? 0);
    }
    // Earlier samples have counted these.
    for (const { own, children } of ended) awaited -= own + children;
    this.#ticks += Math.max(awaited, 0);
    this.#known = new Map([...ours].map((one) => [one.pid, one]));
  }
}
