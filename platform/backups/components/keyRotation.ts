import { laterNumbers } from "../../../config/deployed/changes/changedKeys";
import { settingOf } from "../../../config/sections/backup";
import type { BucketSettings } from "../../../config/sections/bucket";
import { archiveKey, archiveKeySecret } from "../model/archive";
import { backupNamespace } from "../../../config/model/backups/volumeServers";
import { textFix } from "../../../config/problems/fix";
import { type JsonObject, objectAt, textAt } from "../../../base/json";
import type { KubernetesObject } from "../../../base/kubernetes/kinds/live";
import { deriveKey } from "../../../base/secrets/derive";
import { keyId, keyNumberOf, type KeyNumbers } from "../../../config/sections/keyNumbers";
import { isSeed } from "../../../config/deployed/state/seed";
import type { Problem } from "../../../config/problems/problem";
import type { Settings } from "../../../config/sections/settings";
import { mayReturnToKey } from "../../../migrations/backups/rotatedKey";
import { statedValues } from "../../../components/shared/keys/storedValues";
import { bucketFolder } from "../../../components/shared/uploads/bucketUpload";
import { repositoryKey } from "./key";
import { platformSecret } from "./names";

/** A derived key with which the backups in a folder are encrypted. */
interface BackupKey {
  readonly id: readonly [purpose: string, name: string];
  /** Has the deployed key. */
  readonly secret: { readonly namespace: string; readonly name: string; readonly key: string };
  /** What is backed up. */
  readonly data: string;
  readonly path: string;
  readonly bucket: BucketSettings | undefined;
  /** A change that can be the way back to the key of the backups is only a warning. */
  readonly mayReturn?: (deployed: number, wanted: number) => boolean;
}

function keyProblems(
  { id, secret, data, path, bucket, mayReturn }: BackupKey,
  keyNumbers: KeyNumbers,
  resources: JsonObject,
): readonly Problem[] {
  const seed = textAt(resources[Object.keys(resources).find(isSeed) ?? ""], "outputs", "base64");
  const key = statedValues(resources)(secret);
  if (bucket === undefined || key === undefined) return [];
  const wanted = keyNumberOf(keyNumbers, ...id);
  const numbers = Array.from(
    { length: 2 * laterNumbers },
    (_, index) => wanted + laterNumbers - index,
  );
  const deployed = numbers.find((number) => deriveKey(seed, ...id, number).toString("hex") === key);
  const place = [bucketFolder(bucket), bucket.endpoint].map((part) => JSON.stringify(part));
  const staysInPlace = Object.values(resources)
    .filter((resource) => {
      const object: KubernetesObject = objectAt(resource, "outputs");
      return object.metadata?.namespace === secret.namespace;
    })
    .some((job) => place.every((part) => JSON.stringify(job).includes(part)));
  if (deployed === undefined || deployed === wanted || !staysInPlace) return [];
  const prefix = `hybrid:${settingOf(bucket, path)}.prefix`;
  return [
    {
      path: "keyNumbers",
      label: `key ${keyId(...id)}`,
      message: `expected the number ${deployed} in ${bucket.bucket}/${bucket.prefix}, got ${wanted}; the backups of ${data} that were taken there with ${deployed} would not open, and new ones would fail`,
      ...textFix(
        `also set ${prefix} to a new folder, or set '${keyId(...id)}: ${deployed}' in hybrid:keyNumbers`,
      ),
      ...(mayReturn?.(deployed, wanted) && { isWarning: true }),
    },
  ];
}

/**
 * Another key opens none of the existing backups, so it needs another folder.
 *
 * @param resources type and outputs of each resource of the state, by URN
 */
export function backupKeyProblems(
  { appBackups, keyNumbers, features }: Pick<Settings, "appBackups" | "keyNumbers" | "features">,
  resources: JsonObject,
): readonly Problem[] {
  const keys: readonly BackupKey[] = [
    {
      id: repositoryKey,
      secret: { namespace: backupNamespace, ...platformSecret },
      data: "volumes",
      path: "appBackups",
      bucket: appBackups,
      mayReturn: mayReturnToKey,
    },
    {
      id: archiveKey,
      secret: archiveKeySecret,
      data: "PostgreSQL",
      path: "postgres.backup",
      bucket: features?.find(({ key }) => key === "postgres")?.plan.backups?.[0]?.bucket,
    },
  ];
  return keys.flatMap((key) => keyProblems(key, keyNumbers, resources));
}
