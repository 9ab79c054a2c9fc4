import type { Declaration } from "../declaration";
import type { Row } from "./record";

type Scheduled = Pick<Declaration, "name" | "follows">;

/** Drills that run one after another on one lab. */
export type Chain<T = Declaration> = readonly T[];

/** Groups the drills by lab. The chain with the oldest result is first, and no result is older than any. */
export function chainsOf<T extends Scheduled>(
  due: readonly T[],
  rows: ReadonlyMap<string, Pick<Row, "ended">>,
): Chain<T>[] {
  const next = ({ name }: T): T | undefined => due.find(({ follows }) => follows === name);
  const from = (drill: T | undefined): Chain<T> => (drill ? [drill, ...from(next(drill))] : []);
  const oldest = (chain: Chain<T>): string =>
    chain.map(({ name }) => rows.get(name)?.ended ?? "").toSorted()[0] ?? "";
  const followers = new Set(due.map(next));
  return due
    .filter((drill) => !followers.has(drill))
    .map(from)
    .toSorted((one, other) => oldest(one).localeCompare(oldest(other)));
}

/**
 * Runs the chains in their order, until the abort signal.
 *
 * @param runChain stops after the first drill that has not passed. It returns the others, which get a new lab.
 */
export async function runChains<T>(
  chains: readonly Chain<T>[],
  { jobs, signal }: { readonly jobs: number; readonly signal: AbortSignal },
  runChain: (chain: Chain<T>) => Promise<Chain<T>>,
): Promise<void> {
  const queue = chains.values();
  const work = async (): Promise<void> => {
    for (let left of queue) {
      while (left.length > 0 && !signal.aborted) left = await runChain(left);
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
}
