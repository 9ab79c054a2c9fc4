import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import { dummySetting } from "../../../../base/secrets/encryptedValues";
import { isRecord, valueAtPath } from "../../../../base/values";
import type { Path } from "../../../../config/file/yamlText";
import { isEncrypted } from "../../../../config/names/coreSecrets";

/* A comparison has no passphrase, so it knows only whether two ciphertexts are equal. */

/** Copies the configuration of a stack file with each encrypted value replaced. */
function mapEncrypted(value: unknown, replace: (path: Path) => unknown, path: Path = []): unknown {
  if (isEncrypted(value)) return replace(path);
  const below = (child: unknown, key: string | number): unknown =>
    mapEncrypted(child, replace, [...path, key]);
  if (Array.isArray(value)) return value.map(below);
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, child]) => [key, below(child, key)]));
}

export function encryptedPathsIn(config: unknown): readonly Path[] {
  const paths: Path[] = [];
  mapEncrypted(config, (path) => paths.push(path));
  return paths;
}

/** The keys that differ, and are encrypted in at least one of two configurations. */
export function changedEncryptedKeys(base: unknown, head: unknown): readonly string[] {
  const keys = [...encryptedPathsIn(base), ...encryptedPathsIn(head)]
    .filter((path) => !isDeepStrictEqual(valueAtPath(base, path), valueAtPath(head, path)))
    .map(([key, ...below]) => z.core.toDotPath(["key", ...below]).replace("key", String(key)));
  return [...new Set(keys)].toSorted();
}

/**
 * The base's configuration, whose encrypted settings have the values of the change. So nothing decrypts them, and they
 * cause no difference. Secrets, which have a key of their own, stay encrypted.
 */
export const withSettingsOf = (head: unknown, base: unknown): unknown =>
  mapEncrypted(base, (path) => {
    const value = valueAtPath(head, path);
    if (value !== undefined && !isEncrypted(value)) return value;
    return path.length > 1 ? dummySetting : valueAtPath(base, path);
  });
