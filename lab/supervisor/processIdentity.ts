import { readFileSync } from "node:fs";
import { statOf } from "../../simulation/runningProcesses";

/** Identifies a process even if its pid is reused. */
export interface ProcessIdentity {
  readonly pid: number;
  /** Start time in clock ticks after the boot of the host. */
  readonly startTicks: string;
  readonly commandLine: string;
}

/** The running process with this pid; undefined if there is none, or only a zombie. */
export function identityOf(pid: number): ProcessIdentity | undefined {
  try {
    const fields = statOf(pid);
    const [state = "", startTicks = ""] = [fields[0], fields[19]];
    if (state === "Z" || state === "X") return undefined;
    const commandLine = readFileSync(`/proc/${pid}/cmdline`, "utf8").replaceAll("\0", " ").trim();
    return { pid, startTicks, commandLine };
  } catch {
    return undefined;
  }
}

export function isAlive({ pid, startTicks, commandLine }: ProcessIdentity): boolean {
  const current = identityOf(pid);
  if (current?.startTicks !== startTicks) return false;
  // The command line is empty before the program starts and while it exits.
  return [current.commandLine, commandLine].includes("") || current.commandLine === commandLine;
}

const pollMilliseconds = 20;

/** Sends SIGTERM, waits for the process to end, and sends SIGKILL after the grace period. */
export async function endProcess(identity: ProcessIdentity, graceSeconds: number): Promise<void> {
  const deadline = performance.now() + graceSeconds * 1_000;
  signal(identity, "SIGTERM");
  while (isAlive(identity)) {
    if (performance.now() > deadline) signal(identity, "SIGKILL");
    await new Promise((resolve) => setTimeout(resolve, pollMilliseconds));
  }
}

function signal(identity: ProcessIdentity, name: NodeJS.Signals): void {
  if (!isAlive(identity)) return;
  try {
    process.kill(identity.pid, name);
  } catch {
    // The process has ended in the meantime.
  }
}
