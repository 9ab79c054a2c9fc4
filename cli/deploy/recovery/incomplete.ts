import type { PulumiCli } from "../../../base/pulumi/cli";
import type { ExportedState, StateResource } from "../../../base/pulumi/state";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { causeOf } from "../../stack/state/engineOutput";
import { isFailedCreation } from "../../stack/state/failedCreation";
import { refresh, withChanges } from "../../stack/state/stateEdits";

/**
 * Resources at Hetzner and Proxmox whose creation or update has failed halfway. Their outputs can state what was
 * requested, not what exists. Kubernetes objects keep their errors: they make the next run wait for them again.
 */
export const incompleteResources = ({ deployment }: ExportedState): readonly StateResource[] =>
  deployment.resources.filter(
    ({ type, initErrors = [] }) => initErrors.length > 0 && /^(hcloud|proxmoxve):/.test(type),
  );

/** No update starts a server, attaches its ISO, or grows the disk of a VM. */
function needsReplacement({ type, outputs = {} }: StateResource): boolean {
  // The start is the last step for a VM, and the protection for a server.
  if (type === resourceType.homeVm) return outputs["started"] === false;
  if (outputs["deleteProtection"] === true) return false;
  return outputs["status"] === "off" || Boolean(outputs["iso"]);
}

/**
 * Refreshes incomplete resources, and marks the new machines for replacement that no update can complete.
 *
 * @returns the problem, if a vendor does not answer
 */
export async function readIncomplete(
  pulumi: PulumiCli,
  incomplete: readonly StateResource[],
  log: (line: string) => void,
): Promise<string | undefined> {
  if (incomplete.length === 0) return undefined;
  const { code, output } = await refresh(pulumi, incomplete);
  const state = await pulumi.state();
  const replaced = new Map<string, Partial<StateResource>>();
  const unread: string[] = [];
  for (const { urn, initErrors = [] } of incomplete) {
    const name = urn.split("::").at(-1) ?? urn;
    const found = state.deployment.resources.find((resource) => resource.urn === urn);
    if (found === undefined) log(`${name}: no longer exists; the next deployment creates it`);
    else if ((found.initErrors ?? []).length > 0) unread.push(name);
    else if (isFailedCreation(urn, initErrors) && needsReplacement(found)) {
      // The errors show the plan guard that the machine has no data.
      replaced.set(urn, { protect: false, initErrors });
      log(`${name}: its creation has failed halfway; the next deployment replaces it`);
    } else log(`${name}: its last change has failed halfway; the next deployment completes it`);
  }
  if (replaced.size > 0) {
    await pulumi.importState(withChanges(state, replaced));
    await pulumi.runOrFail(["state", "taint", ...replaced.keys(), "--yes"]);
  }
  if (code === 0 || unread.length === 0) return undefined;
  return (
    `${unread.join(", ")}: cannot be read after a failed change:\n${causeOf(output)}\n` +
    "Fix: check that the API responds. After a change of its token: docs/runbooks/nodes.md#the-token-is-rejected"
  );
}
