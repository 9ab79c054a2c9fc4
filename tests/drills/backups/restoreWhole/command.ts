import type { ChildProcess } from "node:child_process";
import path from "node:path";
import { seconds } from "../../grounds/daemons/command";
import type { DrillContext } from "../../harness/drill";
import type { Owner } from "../../harness/owner";
import { killCommand, processesOf } from "../../grounds/cluster/estate";
import { type Conversation } from "../../harness/hybrid";

/** Long, because the machine may be busy. */
const timeoutSeconds = 1_800;

/** A `hybrid restore` that runs beside the drill. */
export class RestoreCommand {
  /** Its exit code. */
  public readonly end: Promise<number>;
  #process: ChildProcess | undefined;
  #hasEnded = false;

  public constructor(
    context: DrillContext,
    owner: Owner,
    args: readonly string[],
    at: Conversation["at"] = {},
  ) {
    const words = ["restore", ...args];
    const timeout = setTimeout(() => void this.kill(), timeoutSeconds * 1_000);
    const onOutput = { "": (command: ChildProcess) => (this.#process = command), ...at };
    this.end = owner.hybrid(words, { at: onOutput }).then(({ code, output }) => {
      clearTimeout(timeout);
      this.#hasEnded = true;
      const title = `${path.basename(owner.project)}$ hybrid ${words.join(" ")}`;
      context.measure(title, `exit code ${code}\n${output.replaceAll(/^/gm, "    | ")}`);
      return code;
    });
  }

  /** The subcommands of Pulumi that it runs now, such as `up`. */
  public get engines(): readonly string[] {
    return (this.#process && !this.#hasEnded ? processesOf(this.#process) : [])
      .filter(({ command: [program = ""] }) => path.basename(program) === "pulumi")
      .flatMap(({ command }) => command.filter((word) => ["up", "preview"].includes(word)));
  }

  /** @returns false if the command has ended first. An error of `isTrue` counts as false */
  public async runsUntil(isTrue: () => boolean | Promise<boolean>): Promise<boolean> {
    while (!this.#hasEnded) {
      const look = Promise.resolve().then(isTrue);
      if (await look.catch(() => false)) return true;
      await seconds(0.5);
    }
    return false;
  }

  /** As `runsUntil`, but gives up when the command has run no engine for a time. */
  public async worksUntil(isTrue: () => Promise<boolean>, idleSeconds: number): Promise<void> {
    let busyAt = performance.now();
    await this.runsUntil(async () => {
      if (this.engines.length > 0) busyAt = performance.now();
      return performance.now() - busyAt > idleSeconds * 1_000 || (await isTrue());
    });
  }

  /** SIGSTOP is a laptop that sleeps. */
  public signal(name: "SIGSTOP" | "SIGCONT"): void {
    this.#process?.kill(name);
  }

  public async kill(): Promise<number> {
    // The process is known only after its first output.
    await this.runsUntil(() => this.#process !== undefined);
    if (this.#process && !this.#hasEnded) killCommand(this.#process);
    return this.end;
  }
}
