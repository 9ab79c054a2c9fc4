import { existsSync } from "node:fs";
import path from "node:path";
import { accountName } from "../../platform/backups/components/claims/access";
import { dnsNamespace } from "../../components/galeraDns/names";
import { vaultNamespace } from "../../components/vault/names";
import { objectsJob } from "../../platform/backups/model/objects";
import { backupNamespace } from "../../config/model/backups/volumeServers";
import { type JsonObject, objectsAt, textAt } from "../../base/json";

/* The pods of restic and of the backup server, which `tests/drills/grounds/daemons/volumes/kubelet.ts` runs for the drills that ask for it. */

export const isRealPod = (pod: JsonObject): boolean =>
  objectsAt(pod, "spec", "containers").some(({ name }) => name === "restic" || name === "rclone");

export const isTask = (pod: JsonObject): boolean =>
  textAt(pod, "spec", "restartPolicy") !== "Always";

/** A real pod that ends. Its processes give its status, while that of a real server is simulated. */
export const isRealTask = (pod: JsonObject): boolean => isRealPod(pod) && isTask(pod);

/** If this file exists in the directory of a lab, its supervisor leaves the real tasks to the drill. */
export const realPodsFile = (directory: string): string => path.join(directory, "real-pods");

/** The same for the tasks of `isWithVault`. */
export const realVaultFile = (directory: string): string => path.join(directory, "real-vault");

/** The same for the pod that writes DNS records, which `tests/drills/dns/zoneEdits/writers.ts` runs. */
export const realZonesFile = (directory: string): string => path.join(directory, "real-zones");

export const isZonesPod = (pod: JsonObject): boolean =>
  isIn(pod, dnsNamespace) && textAt(pod, "metadata", "labels", "job-name").startsWith("zones-");

const isIn = (pod: JsonObject, namespace: string): boolean =>
  textAt(pod, "metadata", "namespace") === namespace;

export const isVaultServer = (pod: JsonObject): boolean =>
  isIn(pod, vaultNamespace) && textAt(pod, "metadata", "labels", "component") === "server";

/** The pods that `tests/drills/backups/restoreWhole/vault.ts` runs. */
export const isWithVault = (pod: JsonObject): boolean =>
  isVaultServer(pod) ||
  (isIn(pod, vaultNamespace) && isTask(pod)) ||
  (isIn(pod, backupNamespace) &&
    [objectsJob, accountName].includes(textAt(pod, "spec", "serviceAccountName")));

/** Selects the pods whose status the drill of a lab reports. */
export function realTasksOf(directory: string): (pod: JsonObject) => boolean {
  const hasRestic = existsSync(realPodsFile(directory));
  const hasVault = existsSync(realVaultFile(directory));
  const hasZones = existsSync(realZonesFile(directory));
  return (pod) =>
    isTask(pod) &&
    ((hasRestic && isRealPod(pod)) ||
      (hasVault && isWithVault(pod)) ||
      (hasZones && isZonesPod(pod)));
}
