import { run, type RunOptions } from "../../../base/processes";

export interface Timed {
  readonly code: number;
  readonly output: string;
  /** Of the program, and of all processes that it has waited for. */
  readonly cpuSeconds: number;
}

/** Runs a program in a session of its own, whatever its exit code. */
export async function timed(words: readonly string[], options: RunOptions): Promise<Timed> {
  const script = '"$@"; code=$?; times; exit $code';
  const { code, stdout, output } = await run("sh", ["-c", script, "sh", ...words], {
    ...options,
    interrupts: "group",
  });
  // The last line has the user time and the system time. Bash prints the decimal separator of the locale.
  const times = stdout.trimEnd().split("\n").at(-1)?.replaceAll(",", ".") ?? "";
  const parts = [...times.matchAll(/(\d+)m([\d.]+)s/g)];
  const cpuSeconds = parts.reduce((sum, [, m, s]) => sum + 60 * Number(m) + Number(s), 0);
  return { code, output, cpuSeconds };
}
