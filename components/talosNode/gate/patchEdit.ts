import { createHash } from "node:crypto";
import { type Json, type JsonObject } from "../../../base/json";
import { reportFact } from "../../../config/run/runFacts";
import { isRecord } from "../../../base/values";
import { patchesOf } from "../../../config/deployed/state/nodes";
import { changesAtBoot } from "../../../config/model/nodes/bootSettings";
import { needsReboot } from "./restarts";
import { isHeldVersionPatch } from "../machineConfig/versions";

/** Each patch as a text. The installer and the held versions belong to the upgrade. */
const textsOf = (patches: readonly unknown[]): ReadonlySet<string> =>
  new Set(
    patches
      .filter((patch) => !isHeldVersionPatch(patch))
      .map((patch) =>
        JSON.stringify(patch, (key, value: unknown) => {
          if (!isRecord(value)) return value;
          const entries = Object.entries(value).filter(
            ([name]) => key !== "install" || name !== "image",
          );
          return Object.fromEntries(
            entries.toSorted(([left], [right]) => left.localeCompare(right)),
          );
        }),
      ),
  );

/** A digest of each patch that only one of two lists has. */
export function editedPatches(
  ...lists: readonly [readonly unknown[], readonly unknown[]]
): string[] {
  const [left, right] = [textsOf(lists[0]), textsOf(lists[1])];
  return [...left, ...right]
    .filter((text) => left.has(text) !== right.has(text))
    .map((text) => createHash("sha256").update(text).digest("hex"));
}

/** Tells the command what an update does to a node. A preview hides all patches if one has an encrypted value. */
export function reportPatchEdit(node: string, old: JsonObject, next: JsonObject): void {
  const patches: readonly [readonly Json[], readonly Json[]] = [patchesOf(old), patchesOf(next)];
  if (patches.some((list) => list.length === 0)) return;
  const [reboots, waiting] = [needsReboot(...patches), changesAtBoot(...patches)];
  reportFact({ patchEdit: { node, reboots, waiting, digests: editedPatches(...patches) } });
}
