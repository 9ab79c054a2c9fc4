import { readFileSync } from "node:fs";
import { backendFiles } from "../../cli/stack/state/backendFiles";
import { incompleteResources, readIncomplete } from "../../cli/deploy/recovery/incomplete";
import { type Unlocked, unlock } from "../../cli/stack/state/lock";
import { migrateState } from "../../cli/stack/state/migrateState";
import { labStack } from "../../cli/stack/selectStack";
import { adoptOrphans, type Adoption } from "../../cli/deploy/recovery/orphans";
import type { Lab } from "../lab";
import { hybridProgram } from "../operatorShell";
import { enginesOf, labProcesses } from "../supervisor/labProcesses";
import { endProcess, identityOf } from "../supervisor/processIdentity";
import { repeatCancelledUpdates } from "./cancelledUpdates";
import { simulatedHetzner } from "./simulatedHetzner";

/** An interrupted engine first finishes the operations that it has started. */
const interruptionSeconds = 120;

/** Removes the lock of a killed run, and its pending operations from the state. */
export const unlockLab = (lab: Lab): Promise<Unlocked> =>
  unlock(
    lab.cli,
    lab.backendUrl,
    // Another process may have the pid of the lock by now.
    ({ pid }) => enginesOf(lab.directory).every((engine) => engine.pid !== pid),
  );

/** Makes the lab usable again after a killed run. */
export async function recoverLab(
  lab: Lab,
  say: (line: string) => void = () => undefined,
): Promise<Adoption> {
  const { unfinished } = await unlockLab(lab);
  await migrateState({ directory: lab.directory, stack: labStack, pulumi: lab.cli }, say);
  return adoptOrphans(lab.cli, simulatedHetzner(lab.world), { unfinished });
}

/** Interrupts engines whose command was killed: they hold the lock of the stack. */
export async function endEngines(directory: string, say: (line: string) => void): Promise<void> {
  // The `hybrid up` of a killed `hybrid lab` would start another engine.
  for (const { pid, command } of labProcesses(directory)) {
    const identity = hybridProgram.every((word) => command.includes(word)) && identityOf(pid);
    if (!identity) continue;
    say(`ending the engine of a killed command (pid ${pid}) …`);
    await endProcess(identity, interruptionSeconds);
  }
  for (const { pid } of enginesOf(directory)) {
    say(`ending the engine of a killed command (pid ${pid}) …`);
    const identity = identityOf(pid);
    if (identity !== undefined) await endProcess(identity, interruptionSeconds);
  }
}

/** Whether a killed run has left its lock or pending operations. */
const wasKilled = ({ backendUrl }: Lab): boolean =>
  backendFiles(backendUrl, "locks").length > 0 ||
  backendFiles(backendUrl, "stacks").some((file) =>
    /"pending_operations":\s*\[\s*\{/.test(readFileSync(file, "utf8")),
  );

/** Reads what a failed run has left, as `hybrid up` does. */
async function readFailed(lab: Lab, say: (line: string) => void): Promise<void> {
  const files = backendFiles(lab.backendUrl, "stacks");
  if (!files.some((file) => readFileSync(file, "utf8").includes('"initErrors"'))) return;
  const problem = await readIncomplete(lab.cli, incompleteResources(await lab.cli.state()), say);
  if (problem !== undefined) say(problem);
}

async function readKilled(lab: Lab, say: (line: string) => void): Promise<void> {
  say("the last run was killed: recovering, as 'hybrid recover --stack lab' does …");
  const { adopted, problems } = await recoverLab(lab, say);
  for (const { urn } of adopted) say(`took over ${urn}`);
  for (const problem of problems) say(`NOT looked up: ${problem}`);
}

/** Recovers the lab if its last run has failed, or was cancelled or killed. No other command may work on it. */
export async function recoverKilled(lab: Lab, say: (line: string) => void): Promise<void> {
  await endEngines(lab.directory, say);
  await (wasKilled(lab) ? readKilled(lab, say) : readFailed(lab, say));
  await repeatCancelledUpdates(lab);
}
