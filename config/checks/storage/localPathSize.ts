import { type JsonObject, textAt, valueAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { toStrings } from "../../../base/values";
import { editFix, settingFix } from "../../problems/fix";
import { ephemeralMiB, hetznerDiskGiB, systemGiB } from "../../model/storage/systemDisk";
import type { Problem } from "../../problems/problem";
import type { NodeSettings } from "../../sections/settings";
import { serverTypes } from "../../sections/values/serverTypes";
import type { ValidParts } from "../../sections/values/validParts";
import { type Check, nodesOf } from "../common/check";
import { hasSecretPatches } from "../../../base/pulumi/state";

/** Talos creates no smaller EPHEMERAL. */
const smallestEphemeralMiB = 2_048;

/** With less, etcd and the images of the platform fill it. */
const usableEphemeralMiB = 10 * 1_024;

function nominalSize(node: ValidParts<NodeSettings>): number | undefined {
  // `machines` checks the disk of an existing machine.
  if (node.site === "home") return node.machine === undefined ? node.systemDiskGiB : undefined;
  if (node.site === "vps" && node.serverType) return serverTypes[node.serverType].diskGiB;
  return undefined;
}

const hasPartition =
  ({ name = "", localPathGiB = 0 }: ValidParts<NodeSettings>) =>
  (resource: JsonObject): boolean =>
    textAt(resource, "urn").endsWith(`${resourceType.configurationApply}::${name}`) &&
    // Another guard refuses a changed size.
    (hasSecretPatches(resource) ||
      toStrings(valueAt(resource, "inputs", "configPatches")).some((patch) =>
        patch.includes(` ${localPathGiB}GiB`),
      ));

/** Rejects the creation of a local-path volume that leaves too little disk space for the system. */
export const localPathSize: Check = (settings) =>
  nodesOf(settings).flatMap(({ path: nodePath, node }): readonly Problem[] => {
    const nominal = nominalSize(node);
    if (nominal === undefined || node.localPathGiB === undefined) return [];
    const diskGiB = node.site === "vps" ? hetznerDiskGiB(nominal) : nominal;
    const leftMiB = ephemeralMiB(diskGiB, node.localPathGiB);
    // Existing servers can have volumes up to the nominal size, and cannot change them.
    const isAccepted = leftMiB >= smallestEphemeralMiB && node.localPathGiB <= nominal - systemGiB;
    if (isAccepted && leftMiB >= usableEphemeralMiB) return [];
    const maximumGiB = Math.floor(diskGiB) - systemGiB;
    const path = `${nodePath}.localPathGiB`;
    const message = `expected at most ${maximumGiB} (disk of ${Math.floor(diskGiB)} GiB minus ${systemGiB} for the system), got ${node.localPathGiB}`;
    const finding = { name: "local-path-fits-the-disk", isCreated: hasPartition(node) };
    if (!isAccepted) return [{ path, message, ...settingFix(path, maximumGiB), finding }];
    const fix = editFix(`set it to ${maximumGiB}, and replace the node if it runs already`);
    return [{ path, message, ...fix, isWarning: true }];
  });
