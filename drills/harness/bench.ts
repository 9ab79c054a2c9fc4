/** One section of docs/development/benchmarks.md. */
export interface Bench {
  /** As in `make bench NAME=…`. */
  readonly name: string;
  /** Heading of the section. */
  readonly title: string;
  /**
   * @param directory empty, and removed afterwards
   * @returns the text of the section, in Markdown
   */
  readonly run: (
    directory: string,
    say: (text: string) => void,
    interruption: AbortSignal,
  ) => Promise<string>;
}

/** Number of measurements for each median. */
export const rounds = Number(process.env["ROUNDS"] ?? 3);

/** For the heading of a table. */
export const roundsText = rounds === 1 ? "one round" : `median of ${rounds} rounds`;

export const median = (values: readonly number[]): number =>
  values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? Number.NaN;

/** Alternates between the measurements. @returns for each of them, its result in each round */
export async function inRounds<T>(
  measurements: readonly (() => Promise<T>)[],
): Promise<readonly (readonly T[])[]> {
  const results = measurements.map((): T[] => []);
  for (let round = 0; round < rounds; round += 1) {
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
  const ratios = measured.map((one, round) => one[key] / (against[round]?.[key] ?? Number.NaN));
  const range = ` (${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)})`;
  return median(ratios).toFixed(2) + (ratios.length > 1 ? range : "");
}
