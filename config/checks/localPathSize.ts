import { settingFix } from "../fix";
import type { NodeSettings } from "../schema";
import { serverTypes } from "../serverTypes";
import type { ValidParts } from "../validParts";
import { type Check, nodesOf } from "./check";

/** Disk space for Talos, images, logs and ephemeral storage. */
const systemGiB = 20;

function diskGiBOf(node: ValidParts<NodeSettings>): number | undefined {
  if (node.site === "home") return node.systemDiskGiB;
  if (node.site === "vps" && node.serverType) return serverTypes[node.serverType].diskGiB;
  return undefined;
}

/** Rejects a local-path volume that leaves too little disk space for the system. */
export const localPathSize: Check = (settings) =>
  nodesOf(settings).flatMap(({ path: nodePath, node }) => {
    const diskGiB = diskGiBOf(node);
    if (diskGiB === undefined || node.localPathGiB === undefined) return [];
    const maximumGiB = diskGiB - systemGiB;
    if (node.localPathGiB <= maximumGiB) return [];
    const path = `${nodePath}.localPathGiB`;
    const message = `expected at most ${maximumGiB} (disk of ${diskGiB} minus ${systemGiB} for the system), got ${node.localPathGiB}`;
    return [{ path, message, ...settingFix(path, maximumGiB) }];
  });
