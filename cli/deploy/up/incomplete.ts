import { isDeepStrictEqual } from "node:util";
import { machineKeysOf } from "../../../config/deployed/state/nodes";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { isOwnMachine } from "../../../config/model/nodes/topology";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { bootstrapOf, type Resource } from "../../stack/state/resources";
import {
  type DeployedMachine,
  deployedMachines,
  hasMac,
  Machines,
} from "../../stack/vendors/machines";
import { incompleteResources, readIncomplete } from "../recovery/incomplete";
import { without } from "../removal/stateEdits";
import type { UpContext } from "./context";

/**
 * Reads the resources whose last change has failed halfway, so that the preview shows what they lack. A failure
 * does not stop the run: a refresh uses the token in the state, which this run may replace.
 */
export async function refreshIncomplete({ state, pulumi, progress }: UpContext): Promise<void> {
  const incomplete = incompleteResources(await state.overview());
  if (incomplete.length === 0) return;
  const problem = await progress.phase("reading what a failed run has left", () =>
    readIncomplete(pulumi.with({ interrupts: "program" }), incomplete, progress.say),
  );
  if (problem !== undefined) progress.say(`warning: ${problem}`);
}

/** The type of the resource that a failed first installation has left in the way. */
async function obstacleOf(
  context: UpContext,
  resources: readonly Resource[],
  machine: DeployedMachine,
): Promise<string | undefined> {
  const { name, address, ...keys } = machine;
  const node = allNodes(context.settings).find((candidate) => candidate.name === name);
  // Without a machine config, the node can still get other hardware.
  if (address === "")
    return isOwnMachine(node) && isDeepStrictEqual(machineKeysOf(node.machine), keys)
      ? undefined
      : resourceType.ownMachine;
  if (bootstrapOf(resources)) return undefined;
  // It is in maintenance mode again, and the engine would not send its machine config twice.
  const answer = await new Machines(context, resources).read(address);
  return hasMac(answer, keys.mac) && !answer.isNode ? resourceType.configurationApply : undefined;
}

/** Removes from the state what would keep an existing machine from its first installation. */
export async function forgetUnappliedConfigs(context: UpContext): Promise<void> {
  const { state, pulumi } = context;
  const { resources } = (await state.decrypted()).deployment;
  for (const machine of deployedMachines(resources)) {
    const type = await obstacleOf(context, resources, machine);
    if (type === undefined) continue;
    const current = await pulumi.state();
    const own = current.deployment.resources.filter(({ urn }) =>
      urn.endsWith(`${resourceType.talosNode}$${type}::${machine.name}`),
    );
    await pulumi.with({ interrupts: "nobody" }).importState(without(current, own));
  }
}
