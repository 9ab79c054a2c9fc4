import type { TopologyNode } from "./topology";

export interface PlacedPatch<Patch> {
  readonly patch: Patch;
  /** Such as `talosPatches.all[0]`. */
  readonly path: string;
}

/** As `patchesFor`, each with its place in the stack file. */
export const placedPatchesFor = <Patch>(
  { role, name }: Pick<TopologyNode, "role" | "name">,
  talosPatches: Readonly<Record<string, readonly Patch[] | undefined>> = {},
): readonly PlacedPatch<Patch>[] =>
  ["all", role, name].flatMap((target = "") =>
    (talosPatches[target] ?? []).map((patch, index) => ({
      patch,
      path: `talosPatches.${target}[${index}]`,
    })),
  );
