import type { PatchedField } from "../../config/model/nodes/ownedFields";
import type { StateResource } from "../../base/pulumi/state";

interface CurrentStack {
  /** Set once a HybridCluster with its settings in code has registered. */
  readonly isInCode?: true;
  /** `hybrid:nodes`, as written. */
  readonly statedNodes?: unknown;
  /** The fields of `hybrid:talosPatches` that a key of the stack file owns. */
  readonly patchedFields?: () => readonly PatchedField[];
  /** The key at which `hybrid:talosPatches` or `hybrid:helmValues` of the stack file has a text in clear. */
  readonly clearOverride?: (text: string) => string | undefined;
  /** False in a preview. */
  readonly isUpdate?: boolean;
  /**
   * Only for a rule on what cannot change after its creation: no state excuses any other finding.
   * The engine shows a pack no state, so this starts Pulumi. Undefined if that fails, and in an offline preview.
   */
  readonly deployed: () => readonly StateResource[] | undefined;
}

/** Set when the pack gets the configuration of its stack. */
let current: CurrentStack = { deployed: () => [] };

export const currentStack = (): CurrentStack => current;

export function setCurrentStack(stack: CurrentStack): void {
  current = stack;
}
