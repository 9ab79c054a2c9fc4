import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import path from "node:path";
import { runSync } from "../../base/processes";

const quickExitSeconds = 10;
const quickExitsAllowed = 5;
const stopSeconds = 5;

/** Not the user's environment: the API server would send webhook calls to a proxy. */
const env = {
  // Fewer garbage collections, for more memory.
  GOGC: "200",
  // With more threads, an idle program spends most of its time on waking them.
  GOMAXPROCS: "1",
};

/**
 * Lets the kernel kill a program when this process ends, where `setpriv` can do that. After Ctrl-C, an API
 * server would wait for the etcd that has already stopped.
 */
function endingWithParent(
  file: string,
  args: readonly string[],
): readonly [string, readonly string[]] {
  const options = ["--pdeathsig", "KILL"];
  const isAvailable = runSync("setpriv", [...options, "true"], { env }).code === 0;
  return isAvailable ? ["setpriv", [...options, file, ...args]] : [file, args];
}

/** A program of the control plane, restarted unless it exits soon after each start. */
export class ControlPlaneProcess {
  #child: ChildProcess | undefined;
  #startedAt = 0;
  #quickExits = 0;

  public constructor(
    public readonly name: string,
    private readonly file: string,
    private readonly args: readonly string[],
    private readonly logFile: string,
    private readonly onExit: (event: string) => void,
  ) {}

  /** The same program with further arguments. The last flag of a name counts. */
  public withArguments(name: string, args: readonly string[]): ControlPlaneProcess {
    const logFile = path.join(path.dirname(this.logFile), `${name}.log`);
    return new ControlPlaneProcess(name, this.file, [...this.args, ...args], logFile, this.onExit);
  }

  public get pid(): number | undefined {
    return this.#child?.pid;
  }

  /**
   * Starts the program unless it runs.
   *
   * @throws Error if it has exited too often
   */
  public ensureRunning(): void {
    if (this.#child !== undefined) return;
    if (this.#quickExits >= quickExitsAllowed) {
      throw new Error(
        `${this.name} exits repeatedly, see ${this.logFile}. Fix: hybrid lab down, then hybrid lab`,
      );
    }
    const log = openSync(this.logFile, "a", 0o600);
    const child = spawn(...endingWithParent(this.file, this.args), {
      env,
      stdio: ["ignore", log, log],
    });
    closeSync(log);
    this.#child = child;
    this.#startedAt = performance.now();
    child.on("error", ({ message }) => {
      this.#exited(`${message}. Fix: hybrid lab down, then hybrid lab`);
    });
    child.on("exit", (code, signal) => {
      this.#exited(`exited: ${signal ?? `code ${code ?? "unknown"}`}`);
    });
  }

  #exited(reason: string): void {
    this.#child = undefined;
    const isQuick = performance.now() - this.#startedAt < quickExitSeconds * 1_000;
    this.#quickExits = isQuick ? this.#quickExits + 1 : 1;
    this.onExit(`${this.name} ${reason}`);
  }

  /** Sends SIGTERM, then SIGKILL to a program that does not end. */
  public async stop(): Promise<void> {
    const child = this.#child;
    if (child?.pid === undefined) return;
    const exited = once(child, "exit");
    child.kill("SIGTERM");
    const timer = setTimeout(() => child.kill("SIGKILL"), stopSeconds * 1_000);
    await exited;
    clearTimeout(timer);
  }
}
