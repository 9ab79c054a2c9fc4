import { settingOf } from "../../config/sections/backup";
import { backupNamespace, maintenanceName } from "../../config/model/backups/server";
import { textFix } from "../../config/problems/fix";
import { type JsonObject, objectAt, textAt } from "../../config/base/json";
import type { KubernetesObject } from "../../config/base/kubernetes/kinds/live";
import { deriveKey } from "../../config/base/secrets/derive";
import { keyId, keyNumberOf } from "../../config/sections/keyNumbers";
import { isSeed } from "../../config/deployed/state/seed";
import type { Problem } from "../../config/problems/problem";
import type { Settings } from "../../config/sections/settings";
import { mayReturnToKey } from "../../migrations/backups/rotatedKey";
import { statedValues } from "../keys/storedValues";
import { bucketFolder } from "../uploads/bucketUpload";
import { repositoryKey } from "./key";
import { platformSecret } from "./names";

/** How far the number of the deployed key is searched beyond that of the stack file. */
const laterNumbers = 20;

/**
 * Another key opens none of the existing repositories, so it needs another folder. A change that can be the way back
 * to their key is only a warning.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export function repositoryKeyProblems(
  { appBackups, keyNumbers }: Pick<Settings, "appBackups" | "keyNumbers">,
  resources: JsonObject,
): readonly Problem[] {
  const seed = textAt(resources[Object.keys(resources).find(isSeed) ?? ""], "outputs", "base64");
  const key = statedValues(resources)({ namespace: backupNamespace, ...platformSecret });
  if (appBackups === undefined || key === undefined) return [];
  const wanted = keyNumberOf(keyNumbers, ...repositoryKey);
  const numbers = Array.from(
    { length: 2 * laterNumbers },
    (_, index) => wanted + laterNumbers - index,
  );
  const deployed = numbers.find(
    (number) => deriveKey(seed, ...repositoryKey, number).toString("hex") === key,
  );
  const place = [bucketFolder(appBackups), appBackups.endpoint].map((part) => JSON.stringify(part));
  const staysInPlace = Object.values(resources)
    .filter((resource) => {
      const object: KubernetesObject = objectAt(resource, "outputs");
      return object.metadata?.name === maintenanceName;
    })
    .some((job) => place.every((part) => JSON.stringify(job).includes(part)));
  if (deployed === undefined || deployed === wanted || !staysInPlace) return [];
  const id = keyId(...repositoryKey);
  const prefix = `hybrid:${settingOf(appBackups, "appBackups")}.prefix`;
  return [
    {
      path: "keyNumbers",
      label: `key ${id}`,
      message: `expected the number ${deployed} in ${appBackups.bucket}/${appBackups.prefix}, got ${wanted}; the backups of volumes that were taken there with ${deployed} would not open, and new ones would fail`,
      ...textFix(
        `also set ${prefix} to a new folder, or set '${id}: ${deployed}' in hybrid:keyNumbers`,
      ),
      ...(mayReturnToKey(deployed, wanted) && { isWarning: true }),
    },
  ];
}
