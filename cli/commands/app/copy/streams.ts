import { PassThrough, type Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { FixableError } from "../../../../base/fixableError";
import { printableLines } from "../../../base/terminal/printable";
import type { Progress } from "../../../base/terminal/progress";
import type { StackContext } from "../../../stack/context";
import { isBrokenExec } from "../brokenExec";

/* Programs as parts of a pipe. Their data never stays in memory. */

export type Chunks = AsyncIterable<Buffer>;

export type PipeContext = Pick<StackContext, "run" | "interruption">;

/** The connection to a pod has ended before its command has confirmed its end. */
export class BrokenStreamError extends FixableError {}

export interface PipedProgram {
  readonly command: readonly [string, ...string[]];
  readonly env?: NodeJS.ProcessEnv;
  /** The terminal does not send it the signal. */
  readonly ignoresCtrlC?: boolean;
  /** The error for the end of its standard error, and for all of it. */
  readonly failure: (reason: string, stderr: string) => Error;
}

/** The lines of kubectl that name no cause: the exit code, and its own log, such as `E1230 00:32:34.635896 …`. */
const noise = /^(command terminated with exit code|[EWI]\d{4} [\d:.]+ ).*\n?/gm;

/** A frame of a Go program, such as restic: its function, and below it its file. */
const stackFrame = /^\S+\n\t\S+\.(go|s):\d+.*\n?/gm;

const lastLines = (text: string): string =>
  printableLines(
    text.replace(noise, "").replace(stackFrame, "").trim().split("\n").slice(-4).join("\n"),
  ).slice(0, 600);

/**
 * The standard output of a program. It ends only after the program has succeeded.
 *
 * @throws the error of the input, or else that of the program
 */
export async function* pipeThrough(
  { run, interruption }: PipeContext,
  { command, env, failure, ignoresCtrlC }: PipedProgram,
  input?: Chunks,
): Chunks {
  const signal = ignoresCtrlC ? new AbortController().signal : interruption;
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
    if (code !== 0) throw failure(lastLines(stderr) || `exit code ${code}`, stderr);
  } finally {
    stop.abort();
  }
}

/** The last line that a command in a pod prints. */
export const confirmation = "hybrid-copy-done";

/** The arguments of kubectl that run a script in a pod. Those of the script can follow. */
export const execScript = (namespace: string, pod: string, script: string): readonly string[] => [
  "exec",
  `--namespace=${namespace}`,
  pod,
  "--",
  "sh",
  "-ec",
  script,
  "sh",
];

/** `kubectl exec` as a part of a pipe. @param failure the error of its command */
export async function kubectlProgram(
  { cluster }: Pick<StackContext, "cluster">,
  args: readonly string[],
  failure: (reason: string) => Error,
): Promise<PipedProgram> {
  const call = await cluster.kubectlCall(args);
  return {
    command: ["kubectl", ...call.args],
    env: call.variables,
    failure: (reason, stderr) =>
      isBrokenExec(stderr) ? new BrokenStreamError(reason) : failure(reason),
  };
}

/**
 * Runs a command in a pod to its end. kubectl can report success after a broken connection.
 *
 * @returns its standard output before `confirmation`
 * @throws BrokenStreamError
 */
export async function confirmedOutput(
  context: PipeContext,
  program: PipedProgram,
  input?: Chunks,
): Promise<string> {
  let text = "";
  for await (const chunk of pipeThrough(context, program, input))
    text = (text + chunk.toString()).slice(-10_000).trimStart();
  if (!text.trimEnd().endsWith(confirmation))
    throw new BrokenStreamError("no confirmation has arrived");
  return text.trimEnd().slice(0, -confirmation.length).trimEnd();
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
