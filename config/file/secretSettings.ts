import { z } from "zod";
import { noteEncrypted } from "../../base/secrets/encryptedValues";
import { valueAtPath } from "../../base/values";
import { fullKey, leafPaths, parseSection, shortKey } from "./configKeys";
import type { Path } from "./yamlText";

/** Values that the program only passes on. They stay secret, and only a deployment decrypts them. */
export const isPassedOn = (path: Path): boolean =>
  /^(helmValues|talosPatches|apps\[.*\.(env|files|templates|args|command|healthCommand))[.[]/.test(
    z.core.toDotPath(path),
  );

/**
 * Notes the secrets of a run, so that each value that the program passes on stays secret.
 *
 * @param secrets the decrypted text of each key that is or contains a secret
 * @param noted the keys whose encrypted values are already noted one by one
 */
export function noteSecrets(
  secrets: Readonly<Record<string, string>>,
  noted: readonly string[] = [],
): void {
  const noteBelow = (value: unknown, path: Path): void => {
    for (const leaf of leafPaths(value))
      if (isPassedOn([...path, ...leaf])) noteEncrypted(valueAtPath(value, leaf));
  };
  for (const [key, text] of Object.entries(secrets)) {
    if (!key.startsWith(fullKey(""))) noteEncrypted([text, parseSection(text)]);
    else if (!noted.includes(key)) noteBelow(parseSection(text), [shortKey(key)]);
  }
}
