import { ownedFieldFix, type PatchedField } from "../../config/model/nodes/ownedFields";
import { currentStack } from "./currentStack";

/** The fix for a finding about a node whose patch has a field that a key of the stack file owns. */
export function patchFix(rule: string, subject: string): string | undefined {
  const isCause = (patched: PatchedField): boolean =>
    [patched.rule, patched.furtherRule].includes(rule) &&
    (!subject.startsWith("node '") ||
      patched.nodes.some((node) => subject.startsWith(`node '${node}'`)));
  const fixes = (currentStack().patchedFields?.() ?? []).filter(isCause).map(ownedFieldFix);
  return fixes.length === 0 ? undefined : `${fixes.join("; ")}.`;
}
