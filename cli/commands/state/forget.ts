import { hasSite } from "../../../config/planning/topology";
import { PulumiCli } from "../../../config/pulumi/cli";
import { withFix } from "../../../config/pulumi/error";
import type { Invocation } from "../../stack/command";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import { isAt, isOfProgram } from "../../stack/state/resources";
import { withChanges } from "../../stack/state/stateEdits";
import { settingsOf } from "../../stack/settings";

/** The next deployment drops the resources at home that the stack file no longer has, without a call to Proxmox. */
export async function run({ directory, stack }: Invocation): Promise<number> {
  if (hasSite(settingsOf(directory, stack), "home")) {
    throw new UsageError(
      "hybrid:nodes: still has nodes at home. Fix: remove them first (docs/runbooks/shrink.md). For a new Proxmox host: hybrid restore --lost home",
    );
  }
  const pulumi = new PulumiCli({ stack, interrupts: "nobody", explain: withFix });
  const state = await pulumi.state();
  const { resources } = state.deployment;
  const provider = resources.find(
    (resource) => isAt("home", resource) && isOfProgram(resource),
  )?.provider;
  const atHome = resources.filter(
    (resource) => provider !== undefined && resource.provider === provider,
  );
  await pulumi.importState(
    withChanges(
      state,
      new Map(atHome.map(({ urn }) => [urn, { protect: false, retainOnDelete: true }])),
    ),
  );
  console.log(
    `${stack}: the next deployment drops ${atHome.length} resources at home from the state`,
  );
  return exitCodes.success;
}
