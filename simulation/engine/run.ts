import { spawn } from "node:child_process";
import { constants } from "node:os";

export interface RunOptions {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Destination of standard output. A function also receives standard error. */
  readonly output: "inherit" | "ignore" | ((text: string) => void);
  /** Standard input. Use it for secrets: other users can read the arguments. */
  readonly input?: string | undefined;
  /** Set for short commands that must not be interrupted. */
  readonly isUninterrupted?: boolean;
  /** Sends signals to the command's children too, like a terminal. make does not forward them. */
  readonly signalsGroup?: boolean;
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/**
 * Runs a command and returns its exit code. The command has its own process group, so it receives each
 * signal only once: a second interrupt would kill the engine before it has stopped its plugins.
 */
export function run(
  command: string,
  args: readonly string[],
  { cwd, env, output, input, isUninterrupted = false, signalsGroup = false }: RunOptions,
): Promise<number> {
  const isPiped = typeof output === "function";
  return new Promise((resolve, reject) => {
    const child = spawn(command, args, {
      cwd,
      env,
      detached: true,
      stdio: [
        input === undefined ? "ignore" : "pipe",
        isPiped ? "pipe" : output,
        isPiped ? "pipe" : "inherit",
      ],
    });
    child.stdin?.end(input);
    if (isPiped) {
      child.stdout?.setEncoding("utf8").on("data", output);
      child.stderr?.setEncoding("utf8").on("data", output);
    }
    const forwarded = isUninterrupted ? [] : signals;
    const forward = (signal: NodeJS.Signals): void => {
      try {
        if (signalsGroup && child.pid !== undefined) process.kill(-child.pid, signal);
        else child.kill(signal);
      } catch {
        // The group has already ended.
      }
    };
    for (const signal of forwarded) process.on(signal, forward);
    const finish = (): void => {
      for (const signal of forwarded) process.off(signal, forward);
    };
    child.on("error", (error) => {
      finish();
      const isMissing = "code" in error && error.code === "ENOENT";
      reject(isMissing ? new Error(`${command}: not found. Fix: run 'make setup'`) : error);
    });
    child.on("close", (code, signal) => {
      finish();
      resolve(code ?? 128 + constants.signals[signal ?? "SIGKILL"]);
    });
  });
}
