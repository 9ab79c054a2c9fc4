import { z } from "zod";
import { holdsAppSecrets, isEncrypted } from "../../config/names/coreSecrets";
import { shortKey } from "../../config/file/configKeys";
import { valueAt } from "../../base/values";
import { formatCount } from "../../config/file/yamlLimits";
import type { Path } from "../../config/file/yamlText";

/*
 * Pulumi starts the program and the policy pack with the decrypted configuration in the environment variable
 * PULUMI_CONFIG: a JSON map of strings, in which each section is JSON text itself.
 */

type Entries = Readonly<Record<string, unknown>>;

/** Linux limits one variable to 128 KiB, with its name and a final zero byte. */
export const maximumConfigBytes = 131_072 - "PULUMI_CONFIG=".length - 1;

/** Leaves room for secrets that are not set yet. The key pair of Sealed Secrets has 5 KiB. */
export const warningConfigBytes = 120 * 1_024;

/** As long as the plaintext of `v1:<nonce>:<data with a tag of 16 bytes>`. Other formats hide the length. */
function placeholder(secret: unknown): string {
  const [, , data = ""] = String(valueAt(secret, "secure")).split(":");
  return "x".repeat(Math.max(0, Buffer.byteLength(data, "base64") - 16));
}

/** JSON as Go writes it. */
const goJson = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) =>
    isEncrypted(part) ? placeholder(part) : part,
  ).replaceAll(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );

/** Bytes of a value in the variable. */
function bytesOf(value: unknown, isTopLevel: boolean): number {
  const isText = isTopLevel && (typeof value === "string" || value === null || isEncrypted(value));
  return Buffer.byteLength(goJson(isText ? (value ?? "") : goJson(value)));
}

/** Length of PULUMI_CONFIG. Line breaks in secrets and unquoted dates add a few bytes to it. */
export const configBytes = (config: Entries): number =>
  Object.entries(config).reduce(
    (sum, [key, value]) => sum + bytesOf(key, true) + bytesOf(value, true) + ":,".length,
    1,
  );

const namedKeys = 5;

interface Part {
  readonly path: Path;
  readonly bytes: number;
}

/** The most specific keys that each hold a noticeable share of the configuration. */
function largeParts(value: unknown, path: Path): readonly Part[] {
  const bytes = bytesOf(value, path.length === 1);
  if (bytes < maximumConfigBytes / 20) return [];
  const [key = "", ...below] = path;
  const isOpaque = isEncrypted(value) || holdsAppSecrets([shortKey(String(key)), ...below]);
  if (typeof value !== "object" || value === null || isOpaque) return [{ path, bytes }];
  const entries = Array.isArray(value) ? [...value.entries()] : Object.entries(value);
  const parts = entries.flatMap(([name, part]) => largeParts(part, [...path, name]));
  const covered = parts.reduce((sum, part) => sum + part.bytes, 0);
  const isSpecific = covered > bytes / 2 && (parts.length <= namedKeys || path.length === 1);
  return isSpecific ? parts : [{ path, bytes }];
}

/** A path below `config` as messages name it, such as `hybrid:apps[0].files`. */
export const labelOf = ([key = "", ...below]: Path): string =>
  String(key) + z.core.toDotPath(["_", ...below]).slice(1);

/** Names the largest keys with their sizes and lines. */
export function largestKeys(config: Entries, lineOf: (path: Path) => number | undefined): string {
  const parts = Object.entries(config).flatMap(([key, value]) => largeParts(value, [key]));
  const largest = parts
    .sort((left, right) => right.bytes - left.bytes)
    .slice(0, namedKeys)
    .map(
      ({ path, bytes }) => `${labelOf(path)} (${formatCount(bytes)} bytes, line ${lineOf(path)})`,
    );
  return largest.join(", ") || `${Object.keys(config).length} small ones`;
}

export const configSizeFix =
  "move large texts of 'files' and the records of zones to files beside the stack file, or shorten these keys (docs/reference/stack-file.md)";
