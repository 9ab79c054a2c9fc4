import { existsSync, rmSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { stopSupervisor } from "./supervisor/control";
import { labProcesses } from "./supervisor/labProcesses";
import { exclusively } from "./supervisor/supervisorSocket";

const graceSeconds = 5;

/** Sends SIGTERM to engines and other processes that killed commands have left. */
async function endProcesses(directory: string): Promise<void> {
  for (const { pid } of labProcesses(directory)) {
    try {
      process.kill(pid, "SIGTERM");
    } catch {
      // The process has ended.
    }
  }
  const deadline = performance.now() + graceSeconds * 1_000;
  while (labProcesses(directory).length > 0 && performance.now() < deadline) await sleep(50);
}

/**
 * Ends every process of a lab and removes its directory, with the simulated vendors in it.
 *
 * @returns the exit code: 1 if a process of the lab still runs
 */
export async function takeDown({
  directory,
  say,
}: {
  readonly directory: string;
  readonly say: (text: string) => void;
}): Promise<number> {
  if (!existsSync(directory)) {
    say("there is no lab\n");
    return 0;
  }
  await exclusively(directory, "hybrid lab down", async () => {
    await stopSupervisor(directory);
    await endProcesses(directory);
    rmSync(directory, { recursive: true, force: true });
  });
  const left = labProcesses(directory);
  for (const { pid, command } of left) say(`still runs: ${pid} ${command.join(" ")}\n`);
  if (left.length === 0) say("the lab is removed: no process or file is left\n");
  return left.length === 0 ? 0 : 1;
}
