import { hasVendor } from "../../../config/planning/topology";
import { resourceType } from "../../../config/resourceTypes";
import { deployedMachines, hasMac, Machines } from "../../stack/vendors/machines";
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

/** After a failed installation, a machine starts in maintenance mode again. The engine would not send its machine config twice. */
export async function forgetUnappliedConfigs(context: UpContext): Promise<void> {
  const { settings, state, pulumi } = context;
  if (!hasVendor(settings, "nobody")) return;
  const { resources } = (await state.decrypted()).deployment;
  if (resources.some(({ type }) => type.endsWith(":Bootstrap"))) return;
  for (const { name, address, mac } of deployedMachines(resources)) {
    const answer =
      address === "" ? undefined : await new Machines(context, resources).read(address);
    if (answer === undefined || !hasMac(answer, mac) || answer.isNode) continue;
    const current = await pulumi.state();
    const own = current.deployment.resources.filter(({ urn }) =>
      urn.endsWith(`$${resourceType.configurationApply}::${name}`),
    );
    await pulumi.with({ interrupts: "nobody" }).importState(without(current, own));
  }
}
