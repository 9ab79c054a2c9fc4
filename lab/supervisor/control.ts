import { spawn } from "node:child_process";
import { closeSync, mkdirSync, openSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { program } from "../../base/root";
import { programNames } from "../controlPlane/programs";
import type { TimingProfile } from "../controlPlane/timing";
import { labProcesses } from "./labProcesses";
import { endProcess, identityOf } from "./processIdentity";
import { readStatus } from "./status";

/** The supervisor ends five programs in three steps, each within five seconds. */
const stopSeconds = 30;

/** The status of the lab; undefined if no supervisor runs. */
export const supervisorStatus = readStatus;

/**
 * Starts the supervisor of a lab unless it runs. It continues after this process has ended.
 *
 * @throws Error if the supervisor ends before it has written its status
 */
export async function startSupervisor(
  directory: string,
  timingProfile: TimingProfile = "production",
): Promise<void> {
  if (readStatus(directory) !== undefined) return;
  const logFile = path.join(directory, "log", "supervisor.log");
  mkdirSync(path.dirname(logFile), { recursive: true, mode: 0o700 });
  const log = openSync(logFile, "a", 0o600);
  const args = [...program("lab/supervisor/main.ts"), directory, timingProfile];
  const child = spawn(process.execPath, args, { detached: true, stdio: ["ignore", log, log] });
  closeSync(log);
  child.unref();
  while (readStatus(directory) === undefined) {
    if (child.exitCode !== null || child.signalCode !== null) {
      throw new Error(`the supervisor of the lab did not start, see ${logFile}`);
    }
    await sleep(20);
  }
}

/** Kills the control plane that a killed supervisor has left. */
export async function killControlPlane(directory: string): Promise<void> {
  const names: readonly string[] = programNames;
  const left = labProcesses(directory).filter(({ command: [file = ""] }) =>
    names.includes(path.basename(file)),
  );
  const identities = left.flatMap(({ pid }) => identityOf(pid) ?? []);
  await Promise.all(identities.map((identity) => endProcess(identity, 0)));
}

/** Ends the supervisor and the control plane of a lab. */
export async function stopSupervisor(directory: string): Promise<void> {
  const status = readStatus(directory);
  if (status !== undefined) await endProcess(status.supervisor, stopSeconds);
  await killControlPlane(directory);
}
