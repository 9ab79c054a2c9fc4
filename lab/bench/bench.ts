/** One section of docs/benchmarks.md. */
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

export const median = (values: readonly number[]): number =>
  values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? Number.NaN;
