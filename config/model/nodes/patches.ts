import { placedPatchesFor } from "./placedPatches";
import type { TopologyNode } from "./topology";

/** The patches of `hybrid:talosPatches` that apply to a node. A later one overrides an earlier one. */
export const patchesFor = <Patch>(
  node: Pick<TopologyNode, "role" | "name">,
  talosPatches: Readonly<Record<string, readonly Patch[] | undefined>> = {},
): readonly Patch[] => placedPatchesFor(node, talosPatches).map(({ patch }) => patch);
