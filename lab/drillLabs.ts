import { createHash } from "node:crypto";
import { rmSync } from "node:fs";
import path from "node:path";
import { LabError } from "./labError";
import { stopSupervisor } from "./supervisor/control";
import { holdSocket } from "./supervisor/supervisorSocket";

/** Identifies the directory of a drill on this machine. */
export const digestOf = (directory: string): Buffer =>
  createHash("sha256").update(path.resolve(directory)).digest();

/**
 * Locks the directory of a drill's lab, and removes what a killed drill has left in it.
 *
 * @returns the function that releases the lock
 * @throws LabError while another process uses the directory
 */
export async function claimDrillDirectory(directory: string): Promise<() => void> {
  const socket = `\0hybrid-drill-${digestOf(directory).toString("hex").slice(0, 32)}`;
  const lock = await holdSocket(socket, () => undefined);
  if (lock === undefined) throw new LabError(`${directory}: another process runs this drill`);
  await stopSupervisor(directory);
  rmSync(directory, { recursive: true, force: true });
  return () => lock.close();
}
