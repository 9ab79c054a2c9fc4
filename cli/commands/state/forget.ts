import { hasSite } from "../../../config/model/nodes/topology";
import { isOwnMachineUrn } from "../../../base/pulumi/resourceTypes";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { isAt, isOfProgram } from "../../stack/state/resources";
import { withChanges } from "../../stack/state/stateEdits";

/** The next deployment drops the resources at home that the stack file no longer has, without a call to Proxmox. */
export async function run(invocation: Invocation): Promise<number> {
  const { stack, settings, terminal } = invocation;
  if (hasSite(settings, "home")) {
    throw new UsageError(
      "hybrid:nodes: still has nodes at home",
      "remove them first (docs/runbooks/nodes.md#continue-without-home). For a new Proxmox host: hybrid restore --lost home",
    );
  }
  const pulumi = invocation.pulumi.with({ interrupts: "nobody" });
  const state = await pulumi.state();
  const { resources } = state.deployment;
  const provider = resources.find(
    (resource) => isAt("home", resource) && isOfProgram(resource),
  )?.provider;
  const atHome = resources.filter(
    (resource) =>
      (provider !== undefined && resource.provider === provider) || isOwnMachineUrn(resource.urn),
  );
  await pulumi.importState(
    withChanges(
      state,
      new Map(atHome.map(({ urn }) => [urn, { protect: false, retainOnDelete: true }])),
    ),
  );
  terminal.print(
    `${stack}: the next deployment drops ${atHome.length} resources at home from the state`,
  );
  return exitCodes.success;
}
