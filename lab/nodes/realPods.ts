import path from "node:path";
import { type JsonObject, objectsAt, textAt } from "../../config/json";

/* The pods of restic and of the backup server, which `drills/grounds/daemons/volumes/kubelet.ts` runs for the drills that ask for it. */

export const isRealPod = (pod: JsonObject): boolean =>
  objectsAt(pod, "spec", "containers").some(({ name }) => name === "restic" || name === "rclone");

/** A real pod that ends. Its processes give its status, while that of a real server is simulated. */
export const isRealTask = (pod: JsonObject): boolean =>
  isRealPod(pod) && textAt(pod, "spec", "restartPolicy") !== "Always";

/** If this file exists in the directory of a lab, its supervisor leaves the real tasks to the drill. */
export const realPodsFile = (directory: string): string => path.join(directory, "real-pods");
