import type { z } from "zod";
import type { Features } from "../plans/feature";
import { settingsSchema, type StackSchema, stackSchemaOf } from "../settings/schema";
import { editFix, secretFix } from "../../config/problems/fix";
import { nearest } from "../../base/nearest";
import type { Problem } from "../../config/problems/problem";
import { knownKeys } from "../../config/sections/values/schemaTree";
import { isEncrypted, secretKeys } from "../../config/names/coreSecrets";
import { isRecord, ownValue, valueAt } from "../../base/values";
import type { YamlText } from "../../config/file/yamlText";
import { fullKey, namespace, shortKey } from "../../config/file/configKeys";

type Entries = Readonly<Record<string, unknown>>;

const topLevelKeys = ["config", "encryptionsalt", "encryptedkey", "secretsprovider", "environment"];

/** Keys beside `config`, which the engine ignores. One with a name of its own may hold anchors. */
export function topLevelProblems(
  root: Entries,
  { lineOf }: YamlText,
  features?: Features,
): readonly Problem[] {
  return Object.keys(root)
    .filter((key) => !topLevelKeys.includes(key))
    .map((key): Problem => {
      const place = { path: shortKey(key), label: key, line: lineOf([key]) };
      if (key.includes(":") || stackSchemaOf(features).ownKeys.includes(key)) {
        const message = 'expected below "config:", got it at the top level';
        const fix = editFix(`indent ${key} below a line "config:"`);
        return { ...place, message, ...fix };
      }
      const meant = nearest(key, topLevelKeys);
      if (meant !== undefined && !(meant in root)) {
        const message = `unknown key; did you mean "${meant}"?`;
        const fix = editFix(`rename ${key} to ${meant}`);
        return {
          ...place,
          message,
          ...fix,
          cause: "unknownKey",
          meantPath: meant,
          rename: { to: meant, at: [key] },
        };
      }
      const message = `unknown key, which Pulumi ignores; known keys: ${topLevelKeys.join(", ")}`;
      const fix = editFix(`rename or remove ${key}`);
      return { ...place, message, ...fix, cause: "unknownKey", isWarning: true };
    });
}

/** Whether a value has the shape of a section. Other namespaces use names such as `cluster` too. */
function resemblesSection(name: string, value: unknown, schema: StackSchema): boolean {
  const map: unknown = Array.isArray(value) ? value[0] : value;
  if (!schema.ownKeys.includes(name) || !isRecord(map) || isEncrypted(map)) return false;
  const known = knownKeys(schema.sections, { [name]: value }, map === value ? [name] : [name, 0]);
  const keys = Object.keys(map);
  return known.length === 0 || keys.length === 0 || keys.some((key) => known.includes(key));
}

const isRequired = (name: string): boolean =>
  secretKeys.some((key) => key === name) ||
  ownValue<z.ZodType>(settingsSchema.shape, name)?.safeParse(undefined).success === false;

/** Sections with and without the namespace, and misspelt namespaces. */
export function namespaceProblems(
  config: Entries,
  { lineOf }: YamlText,
  features?: Features,
): readonly Problem[] {
  const schema = stackSchemaOf(features);
  return Object.entries(config).flatMap(([key, value]): Problem[] => {
    const [prefix = "", written = ""] = key.split(":");
    if (prefix === namespace) return [];
    const name = key.includes(":") ? (nearest(written, schema.ownKeys) ?? written) : key;
    const twin = [fullKey(name), name].find((other) => other !== key && other in config);
    const twinLine = twin === undefined ? undefined : lineOf(["config", twin]);
    const problem = {
      path: name,
      line: lineOf(["config", key]),
      ...(twin === undefined && { rename: { to: fullKey(name), at: ["config", key] } }),
      ...(twinLine === undefined
        ? editFix(`rename ${key} to ${fullKey(name)}`)
        : editFix(`move what you need to line ${twinLine}, then remove this key`)),
    };
    if (!key.includes(":")) {
      if (twinLine === undefined) return [];
      return [{ ...problem, message: `is set twice, also in line ${twinLine}` }];
    }
    const isSimilar = nearest(prefix, [namespace]) !== undefined;
    const isSecret = twin === undefined && prefix !== "apps" && schema.secretKeys.includes(written);
    if (!isSimilar && !isSecret && !resemblesSection(written, value, schema)) return [];
    const isRelated = namespace.startsWith(prefix) || prefix.startsWith(namespace);
    // Otherwise the key may belong to a component of the owner, or be disabled on purpose.
    const isCertain = isSimilar
      ? schema.ownKeys.includes(name)
      : (isRelated || isRequired(name)) && twin === undefined;
    const message = `expected the prefix "${namespace}:", got "${prefix}:"`;
    if (isCertain) return [{ ...problem, message }];
    return [{ ...problem, message: `${message}; the program ignores this key`, isWarning: true }];
  });
}

/** The keys that applications name in `{config: <key>}`, also if their other settings are invalid. */
function referencedKeys(value: unknown): readonly string[] {
  if (typeof value !== "object" || value === null) return [];
  const key = valueAt(value, "config");
  return typeof key === "string" ? [`apps:${key}`] : Object.values(value).flatMap(referencedKeys);
}

const isInClear = (value: unknown): boolean => (value ?? "") !== "" && !isEncrypted(value);

/** Full keys of the secrets that are not encrypted. */
export const clearSecretKeys = (
  config: Entries,
  apps: unknown,
  features?: Features,
): readonly string[] =>
  [...stackSchemaOf(features).secretKeys.map(fullKey), ...new Set(referencedKeys(apps))].filter(
    (key) => isInClear(config[key]),
  );

/** Secrets in clear, without their values. A key of `apps:` that no entry names may be no secret. */
export function clearSecretProblems(
  config: Entries,
  apps: unknown,
  features?: Features,
): readonly Problem[] {
  const certain = clearSecretKeys(config, apps, features);
  return Object.keys(config)
    .filter((key) => certain.includes(key) || (key.startsWith("apps:") && isInClear(config[key])))
    .map((key) => ({
      path: shortKey(key),
      label: key,
      message: "expected an encrypted value, got a value in clear",
      ...secretFix(key, { before: "revoke this secret, then set a new one" }),
      ...(!certain.includes(key) && { isWarning: true }),
    }));
}
