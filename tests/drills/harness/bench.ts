/** One row of the table in docs/development/benchmarks.md. Both texts are Markdown. */
export interface Figure {
  readonly what: string;
  readonly value: string;
}

export interface Bench {
  /** As in `make bench NAME=…`. */
  readonly name: string;
  /** What a reader of the figures must know, in Markdown. */
  readonly method: string;
  /** @param directory empty, and removed afterwards */
  readonly run: (
    directory: string,
    say: (text: string) => void,
    interruption: AbortSignal,
  ) => Promise<readonly Figure[]>;
}

/** Number of measurements for each median. */
export const rounds = Number(process.env["ROUNDS"] ?? 2);

export function durationText(seconds: number): string {
  if (seconds >= 90) return `${(seconds / 60).toFixed(1)} min`;
  return `${seconds.toFixed(seconds < 10 ? 1 : 0)} s`;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((left, right) => left - right);
  const middle = (sorted.length - 1) / 2;
  const [lower = Number.NaN, upper = Number.NaN] = [
    sorted[Math.floor(middle)],
    sorted[Math.ceil(middle)],
  ];
  return (lower + upper) / 2;
}

/** Alternates between the measurements. @returns for each of them, its result in each round */
export async function inRounds<T>(
  measurements: readonly (() => Promise<T>)[],
  count = rounds,
): Promise<readonly (readonly T[])[]> {
  const results = measurements.map((): T[] => []);
  for (let round = 0; round < count; round += 1) {
    for (const [index, measure] of measurements.entries()) results[index]?.push(await measure());
  }
  return results;
}

/** The median of the rounds' ratios, and their range. A machine's speed changes less within a round than between rounds. */
export function ratioOf<Key extends string>(
  measured: readonly Readonly<Record<Key, number>>[],
  against: readonly Readonly<Record<Key, number>>[],
  key: Key,
): string {
  const ratios = measured.map(
    (result, round) => result[key] / (against[round]?.[key] ?? Number.NaN),
  );
  const range = ` (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`;
  return median(ratios).toFixed(2) + (ratios.length > 1 ? range : "");
}
