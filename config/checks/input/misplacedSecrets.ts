import { z } from "zod";
import { editFix, secretFix } from "../../problems/fix";
import type { Problem } from "../../problems/problem";
import type { SecretSpec } from "../../names/coreSecrets";

/* A secret that is written where its service is configured. No message contains its value. */

type Path = readonly PropertyKey[];

const secretWord = /passw(or)?d|passphrase|token|secret|(access|api|private)[_-]?key/i;

/** The secrets whose key does not begin with their section, by the path that people try. */
const elsewhere: readonly (readonly [path: RegExp, key: string])[] = [
  [/^sites\.vps\./, "hcloudToken"],
  [/^sites\.home\./, "proxmoxApiToken"],
  [/(snapshots|backups?)\.[^.]*secret[^.]*$/i, "backupSecretKey"],
  [/(snapshots|backups?)\.[^.]*key[^.]*$/i, "backupAccessKeyId"],
  [/^vault\.oidc\./, "vaultOidcClientSecret"],
];

/** The secrets that the owner names, by the path that people try. */
const named: readonly (readonly [path: RegExp, step: string])[] = [
  [/^apps\[\d+]\.pullSecret\./, "add 'config: <key>', and run: hybrid secret set apps:<key>"],
  [
    /^apps\[/,
    "add 'secrets: {<VARIABLE>: {config: <key>}}', and run: hybrid secret set apps:<key>",
  ],
  [
    /^login\.provider\./,
    "and run for each client that 'hybrid secret list' names: hybrid secret set apps:login-<client>",
  ],
  [/^login\.people/, "and let the person choose one: hybrid login link <username>"],
];

function meantSecret(path: string, secrets: readonly SecretSpec[]): SecretSpec | undefined {
  const key = elsewhere.find(([pattern]) => pattern.test(path))?.[1];
  if (key !== undefined) return secrets.find((secret) => secret.key === key);
  const ofSection = secrets.filter((secret) => secret.key.startsWith(path.replace(/[.[].*/, "")));
  return ofSection.length === 1 ? ofSection[0] : undefined;
}

/** The problem of an unknown key within a section, if its name is that of a secret. */
export function secretAsKey(keys: Path, secrets: readonly SecretSpec[]): Problem | undefined {
  if (!secretWord.test(String(keys.at(-1)))) return undefined;
  const path = z.core.toDotPath(keys);
  const common = { path, cause: "unknownKey" } as const;
  const message = "unknown key; a secret has its own key, and is encrypted";
  const secret = meantSecret(path, secrets);
  if (secret !== undefined) {
    const { key, description } = secret;
    return {
      ...common,
      message: `${message}. hybrid:${key}: ${description.replaceAll("`", "'").replace(/\.$/, "")}`,
      ...secretFix(`hybrid:${key}`, { before: `remove hybrid:${path}, then run` }),
    };
  }
  const step =
    named.find(([pattern]) => pattern.test(path))?.[1] ??
    "and run 'hybrid secret set <key>' for each key that 'hybrid secret list' reports as missing";
  return { ...common, message, ...editFix(`remove hybrid:${path}, ${step}`) };
}

/** The problem of an invalid value at the switch of a secret, or of a URL above one. */
export function secretAsSwitch(
  path: string,
  found: unknown,
  secrets: readonly SecretSpec[],
): Problem | undefined {
  const text = JSON.stringify(found ?? null);
  const secret = secrets.find(
    ({ switchedOnBy = "" }) =>
      (switchedOnBy === path && text.length > 10) ||
      (switchedOnBy.startsWith(`${path}.`) && path.includes(".") && text.includes("://")),
  );
  if (secret?.switchedOnBy === undefined) return undefined;
  const before = `set hybrid:${secret.switchedOnBy} to true, then run`;
  const expected = secret.switchedOnBy === path ? "true or false" : "a map";
  return {
    path,
    message: `expected ${expected}, got a value that may be a secret`,
    ...secretFix(`hybrid:${secret.key}`, { before }),
  };
}
