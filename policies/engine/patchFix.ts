import { resourceType } from "../../base/pulumi/resourceTypes";
import { ownedFieldFix } from "../../config/model/nodes/ownedFields";
import { currentStack } from "./currentStack";
import { programInputs } from "./program";

/** The name of the node, if the resource is a machine config. */
function nodeAt(urn: string): string | undefined {
  const resource = programInputs.byUrn.get(urn);
  return resource?.type === resourceType.configurationApply ? resource.name : undefined;
}

/**
 * The fix for a finding that a patch causes, by a field that a key of the stack file owns.
 *
 * @param urn the resource of the finding. For a machine config, only the patches of its node count
 */
export function patchFix(rule: string, urn: string): string | undefined {
  const node = nodeAt(urn);
  const causes = (currentStack().patchedFields?.() ?? [])
    .filter((patched) => patched.rule === rule || patched.furtherRule === rule)
    .filter((patched) => node === undefined || patched.nodes.includes(node));
  if (causes.length === 0) return undefined;
  return `${causes.map(ownedFieldFix).join("; ")}.`;
}
