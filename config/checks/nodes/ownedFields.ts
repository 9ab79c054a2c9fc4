import { ownedFieldFix, patchedFields, pathOfField } from "../../model/nodes/ownedFields";
import { editFix, entryEditFix } from "../../problems/fix";
import type { Check } from "../common/check";

/**
 * Talos refuses a field beside the program's document for it, and the policy pack then does not run. So this also
 * reports the fields that the pack would refuse next. Without such a conflict, the pack alone judges, with its exemptions.
 */
export const ownedPatchFields: Check = (settings) => {
  const fields = patchedFields(settings);
  if (fields.every(({ rule }) => rule !== undefined)) return [];
  return fields.map((patched) => {
    const path = pathOfField(patched);
    const removesPatch = path === patched.path;
    const edit = ownedFieldFix(patched);
    return {
      path,
      message: `${[patched.field, "is refused", patched.when ?? []].flat().join(" ")}, got it for ${patched.nodes.join(", ")} (docs/operate/operations.md#fields-that-the-stack-file-owns)`,
      ...(removesPatch ? entryEditFix(edit) : editFix(edit)),
      finding: { name: "patches-leave-owned-fields" },
    };
  });
};
