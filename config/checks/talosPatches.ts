import { editFix } from "../fix";
import { nearest } from "../nearest";
import { formatValue, type Problem } from "../problem";
import { type Check, nodesOf, type PartialSettings } from "./check";

const groups = ["all", "controlplane", "worker"];

/** A patch is a document with a kind, or a part of the v1alpha1 document, which has none. */
const isPatch = (patch: Readonly<Record<string, unknown>>): boolean =>
  patch["kind"] === undefined
    ? Object.keys(patch).length > 0 &&
      Object.keys(patch).every((key) => ["machine", "cluster", "$patch"].includes(key))
    : typeof patch["apiVersion"] === "string";

function invalidPatches({ talosPatches = {} }: PartialSettings): readonly Problem[] {
  return Object.entries(talosPatches).flatMap(([target, patches = []]) =>
    patches.flatMap((patch, index) => {
      if (patch === undefined || isPatch(patch)) return [];
      const path = `talosPatches.${target}[${String(index)}]`;
      const expected = "a document with apiVersion and kind, or only the keys machine and cluster";
      const message = `expected ${expected}, got ${formatValue(patch)}`;
      return { path, message, ...editFix(`make hybrid:${path} ${expected}`) };
    }),
  );
}

/** Rejects invalid patches of the Talos machine config, and patches for unknown nodes. */
export const talosPatches: Check = (settings) => {
  const targets = [...groups, ...nodesOf(settings).flatMap(({ node }) => node.name ?? [])];
  const unknownTargets = Object.keys(settings.talosPatches ?? {})
    .filter((target) => !targets.includes(target))
    .map((target) => {
      const path = `talosPatches.${target}`;
      const suggestion = nearest(target, targets);
      const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
      const message = `expected one of ${targets.join(", ")}, got "${target}"${hint}`;
      const name = suggestion ?? "one of them";
      return { path, message, ...editFix(`rename hybrid:${path} to ${name}`) };
    });
  return [...unknownTargets, ...invalidPatches(settings)];
};
