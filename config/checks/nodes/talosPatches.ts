import { editFix, entryEditFix, removalFix } from "../../problems/fix";
import { type Json, textAt } from "../../../base/json";
import { isTypoOf, nearest } from "../../../base/nearest";
import { placedPatches } from "../../model/nodes/patches";
import { formatValue, type Problem } from "../../problems/problem";
import { pluginKinds, pluginLibrary } from "../../model/nodes/talosLibrary";
import { type Check, nodesOf, type PartialSettings } from "../common/check";

const groups = ["all", "controlplane", "worker"];
const mainKeys = ["machine", "cluster", "$patch"];

/** The provider fails at such a patch, so no exemption could deploy it. */
const unreadablePatch = { name: "patches-fit-the-provider" };

/** A patch is a document with a kind, or a part of the v1alpha1 document, which has none. */
const isPatch = (patch: Readonly<Record<string, unknown>>): boolean =>
  patch["kind"] === undefined
    ? Object.keys(patch).length > 0 && Object.keys(patch).every((key) => mainKeys.includes(key))
    : typeof patch["apiVersion"] === "string";

const newerKeys = (patch: Readonly<Record<string, unknown>>, at: string): readonly Problem[] =>
  pluginLibrary.newerKeys
    .filter(({ kind, key }) => patch["kind"] === kind && key in patch)
    .map(({ key }) => ({
      path: `${at}.${key}`,
      message: `expected a key of Talos ${pluginLibrary.talos}, with which the provider reads patches, got the newer ${formatValue(key)}`,
      ...removalFix(`${at}.${key}`),
      finding: unreadablePatch,
    }));

function unknownKind({ kind }: Readonly<Record<string, unknown>>, at: string): readonly Problem[] {
  if (typeof kind !== "string" || pluginKinds.includes(kind)) return [];
  const similar = pluginKinds.find((known) => isTypoOf(kind, known));
  const message = `expected a document kind of Talos ${pluginLibrary.talos}, with which the provider reads patches, got ${formatValue(kind)}`;
  const fix =
    similar === undefined
      ? entryEditFix(`remove hybrid:${at}, or write it with the keys below machine and cluster`)
      : editFix(`set hybrid:${at}.kind to ${similar}`);
  return [{ path: `${at}.kind`, message, ...fix, finding: unreadablePatch }];
}

/** Talos resolves such a size against the free space, which is smaller after a reset. */
function relativeSize(patch: Readonly<Record<string, unknown>>, at: string): readonly Problem[] {
  const size = textAt(patch as Json, "provisioning", "maxSize");
  const isEphemeral = patch["kind"] === "VolumeConfig" && patch["name"] === "EPHEMERAL";
  if (!isEphemeral || !/^-|^\d\d?%$/.test(size)) return [];
  const path = `${at}.provisioning.maxSize`;
  const message = `expected an absolute size, got ${formatValue(size)}; after a reset of EPHEMERAL, /var can be smaller or missing`;
  return [{ path, message, ...editFix(`set hybrid:${path} to the size of /var`), isWarning: true }];
}

/** Names only the keys: a pasted machine config has the secrets of a cluster. */
function otherKeys(patch: Readonly<Record<string, unknown>>, path: string): Problem {
  const keys = Object.keys(patch);
  const expected = "a document with apiVersion and kind, or only the keys machine and cluster";
  const message = `expected ${expected}, got the keys ${formatValue(keys)}`;
  const others = keys.filter((key) => !mainKeys.includes(key));
  const edit =
    others.length < keys.length
      ? `remove ${others.join(", ")} from hybrid:${path}`
      : `make hybrid:${path} ${expected}`;
  return { path, message, ...editFix(edit) };
}

function invalidPatches({ talosPatches }: PartialSettings): readonly Problem[] {
  return placedPatches(talosPatches).flatMap(({ patch, path }) => {
    if (patch === undefined) return [];
    if (!isPatch(patch)) return otherKeys(patch, path);
    return [unknownKind, newerKeys, relativeSize].flatMap((check) => check(patch, path));
  });
}

/** Rejects invalid patches of the Talos machine config, and patches for unknown nodes. */
export const talosPatches: Check = (settings) => {
  const targets = [...groups, ...nodesOf(settings).flatMap(({ node }) => node.name ?? [])];
  const unknownTargets = Object.keys(settings.talosPatches ?? {})
    .filter((target) => !targets.includes(target))
    .map((target): Problem => {
      const path = `talosPatches.${target}`;
      const suggestion = nearest(target, targets);
      const hint = suggestion === undefined ? "" : `; did you mean "${suggestion}"?`;
      const message = `expected one of ${targets.join(", ")}, got "${target}"${hint}`;
      const name = suggestion ?? "one of them";
      return { path, message, ...editFix(`rename hybrid:${path} to ${name}`), countsWorkers: true };
    });
  return [...unknownTargets, ...invalidPatches(settings)];
};
