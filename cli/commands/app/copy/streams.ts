import { PassThrough, type Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { run } from "../../../../config/processes";
import { printableLines } from "../../../base/terminal/printable";
import type { Progress } from "../../../base/terminal/progress";

/* Programs as parts of a pipe. Their data never stays in memory. */

export type Chunks = AsyncIterable<Buffer>;

export interface Program {
  readonly command: readonly [string, ...string[]];
  readonly env?: NodeJS.ProcessEnv;
  /** The terminal does not send it the signal. */
  readonly ignoresCtrlC?: boolean;
  /** The error for the end of its standard error. */
  readonly failure: (reason: string) => Error;
}

const lastLines = (text: string): string =>
  printableLines(
    text
      .replace(/^command terminated with exit code.*\n?/m, "")
      .trim()
      .split("\n")
      .slice(-4)
      .join("\n"),
  ).slice(0, 600);

/**
 * The standard output of a program. It ends only after the program has succeeded.
 *
 * @throws the error of the input, or else that of the program
 */
export async function* outputOf(
  { command, env, failure, ignoresCtrlC }: Program,
  signal: AbortSignal,
  input?: Chunks,
): Chunks {
  const output = new PassThrough();
  const stop = new AbortController();
  let inputError: unknown;
  // Without this, a failed write to a program that has ended would count as an error of the input.
  async function* watched(chunks: Chunks): Chunks {
    const iterator = chunks[Symbol.asyncIterator]();
    try {
      for (;;) {
        const next = await iterator.next().catch((error: unknown) => {
          inputError = error;
          throw error;
        });
        if (next.done === true) return;
        yield next.value;
      }
    } finally {
      await iterator.return?.();
    }
  }
  // `run` collects the standard output, so the program writes to another descriptor.
  const ended = run("sh", ["-c", 'exec "$@" >&3', "sh", ...command], {
    env: { ...process.env, ...env },
    stdio: [input === undefined ? "ignore" : "pipe", "ignore", "pipe", "pipe"],
    signal: AbortSignal.any([signal, stop.signal]),
    ...(ignoresCtrlC && { interrupts: "nobody" }),
    onStart: ({ stdin, stdio }) => {
      (stdio[3] as Readable).pipe(output);
      if (input && stdin) pipeline(watched(input), stdin).catch(() => undefined);
    },
  });
  ended.catch((error: unknown) => output.destroy(error as Error));
  try {
    yield* output;
    const { code, stderr } = await ended;
    signal.throwIfAborted();
    if (inputError !== undefined) throw inputError as Error;
    if (code !== 0) throw failure(lastLines(stderr) || `exit code ${code}`);
  } finally {
    stop.abort();
  }
}

/** Runs a program to its end. @returns its standard output */
export async function textOf(
  program: Program,
  signal: AbortSignal,
  input?: Chunks,
): Promise<string> {
  let text = "";
  for await (const chunk of outputOf(program, signal, input))
    text = (text + chunk.toString()).slice(-10_000);
  return text.trim();
}

/** Shows how much has passed. */
export async function* counted(chunks: Chunks, progress: Pick<Progress, "status">): Chunks {
  let bytes = 0;
  for await (const chunk of chunks) {
    bytes += chunk.length;
    progress.status(`${Math.floor(bytes / 1_048_576)} MiB`);
    yield chunk;
  }
}
