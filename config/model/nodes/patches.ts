import type { TopologyNode } from "./topology";

/** The section `hybrid:talosPatches`. A key is `all`, a role, or the name of a node. */
type PatchesByTarget<Patch> = Readonly<Record<string, readonly Patch[] | undefined>>;

type Node = Pick<TopologyNode, "role" | "name">;

/** A patch with its place in the stack file. */
export interface PlacedPatch<Patch> {
  readonly patch: Patch;
  /** Such as `talosPatches.all[0]`. */
  readonly path: string;
}

/** @param targets default: all keys of the section */
export const placedPatches = <Patch>(
  talosPatches: PatchesByTarget<Patch> = {},
  targets: readonly string[] = Object.keys(talosPatches),
): readonly PlacedPatch<Patch>[] =>
  targets.flatMap((target) =>
    (talosPatches[target] ?? []).map((patch, index) => ({
      patch,
      path: `talosPatches.${target}[${index}]`,
    })),
  );

/** The patches that apply to a node. A later one overrides an earlier one. */
export const placedPatchesFor = <Patch>(
  { role, name }: Node,
  talosPatches: PatchesByTarget<Patch> = {},
): readonly PlacedPatch<Patch>[] => placedPatches(talosPatches, ["all", role ?? "", name ?? ""]);

/** As `placedPatchesFor`, without their places. */
export const patchesFor = <Patch>(
  node: Node,
  talosPatches: PatchesByTarget<Patch> = {},
): readonly Patch[] => placedPatchesFor(node, talosPatches).map(({ patch }) => patch);
