// oxlint-disable-next-line no-restricted-imports -- This is the process runner.
import { type ChildProcess, spawn, spawnSync, type StdioOptions } from "node:child_process";
import { existsSync } from "node:fs";
import { constants } from "node:os";
import { StringDecoder } from "node:string_decoder";
import { FixableError } from "./fixableError";

export interface SyncOptions {
  readonly cwd?: string | undefined;
  /** The whole environment; by default that of this process. */
  readonly env?: NodeJS.ProcessEnv | undefined;
}

export interface RunOptions extends SyncOptions {
  /** Standard input. Use it for secrets: other users can read the arguments. */
  readonly input?: Buffer | string | undefined;
  /** By default, the output is collected. */
  readonly stdio?: StdioOptions;
  /** Receives standard output and standard error as they arrive. */
  readonly onOutput?: (text: string) => void;
  readonly onStart?: (child: ChildProcess) => void;
  /**
   * Gives the program its own process group, and says who gets this process's SIGINT, SIGTERM and SIGHUP. Each
   * then arrives only once: a second interrupt would kill the engine before it has stopped its plugins.
   * `group` includes the program's children, like a terminal. make does not forward signals to them.
   */
  readonly interrupts?: "program" | "group" | "nobody";
  /** Sends SIGTERM. The result waits for the end of the program. */
  readonly signal?: AbortSignal;
  /** Sends SIGKILL, to the whole process group if the program has its own. */
  readonly timeoutSeconds?: number;
}

export interface SyncResult {
  /** As in a shell: 128 plus its number if a signal ended the program. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface RunResult extends SyncResult {
  /** Standard output and standard error, in the order of their arrival. */
  readonly output: string;
  /** Standard output that may be binary. */
  readonly bytes: Buffer;
  readonly isTimedOut: boolean;
}

const installation: Readonly<Record<string, string>> = {
  helm: "hybrid tools",
  kubectl: "hybrid tools",
  pulumi: "hybrid tools, or see https://www.pulumi.com/docs/install",
  rclone: "hybrid tools",
  talosctl: "hybrid tools",
};

export class MissingProgramError extends FixableError {
  public override readonly fix: string;
  public readonly program: string;

  public constructor(program: string) {
    const fix = installation[program] ?? `install ${program}`;
    super(`${program} is not installed`, fix);
    this.fix = fix;
    this.program = program;
  }
}

/** Node.js reports a missing working directory as a missing program. */
function startError(error: NodeJS.ErrnoException, program: string, cwd = "."): Error {
  if (error.code !== "ENOENT") return error;
  if (existsSync(cwd)) return new MissingProgramError(program);
  return new Error(`${program}: the working directory does not exist, got "${cwd}"`);
}

const exitCode = (code: number | null, signal: NodeJS.Signals | null): number =>
  code ?? 128 + constants.signals[signal ?? "SIGKILL"];

/** The signals that ask a command to stop. */
export const interruptSignals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs a program to its end, whatever its exit code.
 *
 * @throws MissingProgramError
 */
export async function run(
  program: string,
  args: readonly string[],
  options: RunOptions = {},
): Promise<RunResult> {
  const { cwd, env, input, interrupts, signal, timeoutSeconds } = options;
  const { stdio = [input === undefined ? "ignore" : "pipe", "pipe", "pipe"] } = options;
  signal?.throwIfAborted();
  const child = spawn(program, args, { cwd, env, stdio, detached: interrupts !== undefined });

  const chunks: Buffer[] = [];
  const result = { stdout: "", stderr: "", output: "", isTimedOut: false };
  child.stdout?.on("data", (chunk: Buffer) => chunks.push(chunk));
  for (const stream of ["stdout", "stderr"] as const) {
    const decoder = new StringDecoder();
    child[stream]?.on("data", (chunk: Buffer) => {
      const text = decoder.write(chunk);
      result[stream] += text;
      result.output += text;
      options.onOutput?.(text);
    });
  }
  // A program may exit before it has read its input.
  child.stdin?.on("error", () => undefined);
  if (input !== undefined) child.stdin?.end(input);

  const send = (name: NodeJS.Signals, toGroup = interrupts === "group"): void => {
    try {
      if (child.pid !== undefined && toGroup) process.kill(-child.pid, name);
      else if (child.pid !== undefined) child.kill(name);
    } catch {
      // The group has already ended.
    }
  };
  // Node.js also passes the number of the signal.
  const forward = (name: NodeJS.Signals): void => {
    send(name);
  };
  const abort = (): void => {
    send("SIGTERM");
  };
  const expire = (): void => {
    result.isTimedOut = true;
    send("SIGKILL", interrupts !== undefined);
    // A child of the program may hold the pipes open.
    for (const stream of child.stdio) stream?.destroy();
  };
  const forwarded = interrupts === "program" || interrupts === "group" ? interruptSignals : [];
  for (const name of forwarded) process.on(name, forward);
  signal?.addEventListener("abort", abort);
  const timer = timeoutSeconds && setTimeout(expire, timeoutSeconds * 1_000);
  try {
    const code = await new Promise<number>((resolve, reject) => {
      child.on("error", (error) => {
        reject(startError(error, program, cwd));
      });
      child.on("close", (...end) => {
        resolve(exitCode(...end));
      });
      options.onStart?.(child);
    });
    return { code, ...result, bytes: Buffer.concat(chunks) };
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
    for (const name of forwarded) process.off(name, forward);
  }
}

/** The standard output of a program. @throws Error with its arguments and standard error if it fails */
export async function outputOf(
  program: string,
  args: readonly string[],
  options?: RunOptions,
): Promise<string> {
  const { code, stdout, stderr } = await run(program, args, options);
  if (code === 0) return stdout;
  throw new Error(`${[program, ...args].join(" ")}: exit code ${code}\n${stderr.trim()}`);
}

/** For code that cannot wait. A program that does not start has the code 127, and the reason as standard error. */
export function runSync(
  program: string,
  args: readonly string[],
  { cwd, env }: SyncOptions = {},
): SyncResult {
  const options = { cwd, env, encoding: "utf8", maxBuffer: Infinity } as const;
  const { error, status, signal, stdout, stderr } = spawnSync(program, args, options);
  if (error) return { code: 127, stdout: "", stderr: startError(error, program, cwd).message };
  return { code: exitCode(status, signal), stdout, stderr };
}

/** Also true for a process of another user. */
export function processExists(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
