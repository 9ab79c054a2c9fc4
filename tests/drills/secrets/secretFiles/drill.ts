import { withEstate } from "../../grounds/cluster/estate";
import { backupTools, type Declaration, programDrill } from "../../harness/declaration";
import { removeDriver } from "./removal";

export const secretFiles: Declaration = programDrill({
  name: "secret-files",
  description:
    "the real CSI driver mounts secrets of OpenBao: a change, restarts, an outage, and its removal",
  dueAfter: "the objects of secretFiles, or the version of the driver or its provider",
  tools: ["real-node", "bao", "secrets-store-csi"],
  programs: ["tests/drills/secrets/secretFiles/main.ts"],
});

export const removeCsi: Declaration = {
  name: "remove-csi",
  description: "a deployment keeps the Secrets Store CSI driver until its pods have ended",
  dueAfter: "the guard of the Secrets Store CSI driver",
  tools: backupTools,
  run: (context) => withEstate(context, removeDriver),
};
