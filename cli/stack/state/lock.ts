import { rmSync } from "node:fs";
import { hostname } from "node:os";
import type { PulumiCli } from "../../../base/pulumi/cli";
import type { ExportedState } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { processExists } from "../../../base/processes";
import { tryRead, tryReadJson } from "../../base/files/tryRead";
import { backendFiles } from "./backendFiles";
import { RecoveryError } from "./engine";
import { refreshArguments, withRepeatedUpdates } from "./stateEdits";

/**
 * Removes attribute files that a killed engine wrote incompletely. With such a file the engine cannot read the
 * state ("failed to load checkpoint: EOF"). It does not need the attributes.
 *
 * @param backendUrl only `file://` backends have attribute files
 * @returns the removed files
 */
export function removeCorruptAttributes(backendUrl: string): readonly string[] {
  const corrupt = backendFiles(backendUrl, "stacks").filter(
    (file) => file.endsWith(".attrs") && tryReadJson(file) === undefined,
  );
  for (const file of corrupt) rmSync(file);
  return corrupt;
}

/**
 * A killed process keeps its pid until a parent reaps it. PID 1 of a container may never do that.
 * Linux also gives this state to a process whose other threads still run.
 */
function isZombie(pid: number): boolean {
  const status = tryRead(`/proc/${pid}/status`)?.toString() ?? "";
  return /^State:\s+Z/m.test(status) && /^Threads:\s+1$/m.test(status);
}

/** The process that created a lock. */
interface LockHolder {
  readonly host: string;
  readonly pid: number;
}

/** Whether a process ran on this machine and has ended. */
export const isDeadLocalProcess = ({ host, pid }: LockHolder): boolean =>
  host === hostname() && (isZombie(pid) || !processExists(pid));

const holdersIn = (output: string): readonly LockHolder[] =>
  [...output.matchAll(/created by [^@\s]+@(\S+) \(pid (\d+)\)/g)].map(([, host = "", pid]) => ({
    host,
    pid: Number(pid),
  }));

/**
 * Removes the lock of a killed run.
 *
 * @param message the engine's error message, which names the holder
 * @throws RecoveryError if the holder may still be running
 */
async function removeLock(
  pulumi: PulumiCli,
  message: string,
  isDead: (holder: LockHolder) => boolean,
): Promise<void> {
  const holders = holdersIn(message);
  if (holders.length === 0 || !holders.every((holder) => isDead(holder))) {
    throw new RecoveryError(
      "the stack is locked by a run that may still be active",
      "make sure that no deployment is running, " +
        `run 'pulumi cancel', then this command again. The engine's message:\n${message.trim()}`,
    );
  }
  const { code, output } = await pulumi.run(["cancel", "--yes"]);
  if (code !== 0) throw new RecoveryError(output.trim());
}

/**
 * The machines and machine configs that a killed run was updating. The state has them as before, whether or not they
 * have changed. For Kubernetes objects, `hybrid up` asks the cluster.
 */
function killedUpdates({ deployment }: ExportedState): readonly string[] {
  const updates = (deployment.pending_operations ?? []).filter(({ type }) => type === "updating");
  return deployment.resources
    .filter(({ urn }) => updates.some(({ resource }) => resource.urn === urn))
    .filter(({ type }) => /^(hcloud|proxmoxve):|:ConfigurationApply$/.test(type))
    .filter(({ initErrors = [] }) => initErrors.length === 0)
    .map(({ urn }) => urn);
}

export interface Unlocked {
  /** Log lines. */
  readonly done: readonly string[];
  /** URNs of the resources that the killed run was creating. */
  readonly unfinished: readonly string[];
}

/**
 * Removes what a killed run left: corrupt attribute files, its lock, and the pending creations in the state.
 * The caller must check whether the pending resources exist. The next deployment repeats the pending updates.
 *
 * @param backendUrl the URL in the output of `pulumi whoami --json`
 * @param isDead whether the holder of a lock no longer exists
 */
export async function unlock(
  pulumi: PulumiCli,
  backendUrl: string,
  isDead: (holder: LockHolder) => boolean = isDeadLocalProcess,
): Promise<Unlocked> {
  const done = removeCorruptAttributes(backendUrl).map(
    (file) => `removed the corrupt file ${file}`,
  );
  const { deployment } = await pulumi.state();
  const creations = (deployment.pending_operations ?? []).filter(({ type }) => type === "creating");
  const root = deployment.resources.find(({ type }) => type === resourceType.stack);
  // The refresh is limited to the stack resource, because other resources may not respond. An empty state has
  // no stack resource. The refresh then only detects a lock.
  const refresh = [...refreshArguments(root ? [root.urn] : []), "--clear-pending-creates"];
  let refreshed = await pulumi.run(refresh);
  if (refreshed.code !== 0 && /currently locked|in progress/.test(refreshed.output)) {
    await removeLock(pulumi, refreshed.output, isDead);
    done.push("removed the lock of a killed run");
    refreshed = await pulumi.run(refresh);
  }
  if (refreshed.code !== 0) throw new RecoveryError(refreshed.output.trim());
  const updates = killedUpdates({ deployment });
  if (updates.length > 0)
    await pulumi.importState(withRepeatedUpdates(await pulumi.state(), updates));
  return { done, unfinished: creations.map(({ resource }) => resource.urn) };
}
