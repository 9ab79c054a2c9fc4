import { Document, visit } from "yaml";
import { appsOf } from "../../config/checks/apps";
import { dummySetting } from "../../config/encryptedSettings";
import { messageOf } from "../../config/messageOf";
import { appSecretKeys } from "../../config/planning/apps";
import { settingsSchema } from "../../config/schema";
import { backupSecretKeys, isEncrypted, requiredSecrets } from "../../config/secrets";
import { StackFileError } from "../../config/stackFile";
import { clearSecretKeys, fullKey } from "../../config/stackKeys";
import { parseSettings } from "../../config/stackSettings";
import { parseStackFile } from "../../config/stackText";
import { engineNumber, engineTimestamp } from "../../config/unquotedValues";
import { validParts } from "../../config/validParts";
import { parseYaml } from "../../config/yamlText";

export { dummySetting, isEncrypted as isSecret };

type Yaml = null | boolean | number | string | readonly Yaml[] | YamlMap;
interface YamlMap {
  readonly [key: string]: Yaml;
}

const isMap = (value: Yaml | undefined): value is YamlMap =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const pem = (label: string): string =>
  `-----BEGIN ${label}-----\n${Buffer.from("dummy").toString("base64")}\n-----END ${label}-----\n`;

/** Dummy values for the program's secrets, in the required formats. */
export const dummySecrets: Readonly<Record<string, string>> = {
  // A Hetzner token has 64 characters.
  "hybrid:hcloudToken": "dummy-token-of-an-offline-preview".padEnd(64, "-"),
  "hybrid:hcloudCsiToken": "dummy-token-of-an-offline-driver".padEnd(64, "-"),
  "hybrid:proxmoxApiToken": "dummy@pve!offline=00000000-0000-0000-0000-000000000000",
  "hybrid:sealingCertificate": pem("CERTIFICATE"),
  "hybrid:sealingPrivateKey": pem("PRIVATE KEY"),
};

/** Characters that the engine reads only as escapes, and that JSON does not escape. */
const unreadable = /[\u007f-\u009f\u2028\u2029\ufffe\uffff]/g;

/** Writes a stack file for the engine. Strings that it would read as dates or numbers get quotes. */
export function stackFileYaml(content: object): string {
  const document = new Document(content, { schema: "yaml-1.1" });
  visit(document, {
    Scalar: (_, scalar) => {
      const { value } = scalar;
      if (typeof value !== "string") return;
      const isTyped = (engineNumber(value) ?? engineTimestamp(value)) !== undefined;
      // The engine rejects some blocks that begin with white space.
      if (isTyped || /^\s/.test(value) || value.search(unreadable) >= 0)
        scalar.type = "QUOTE_DOUBLE";
    },
  });
  return document
    .toString({ doubleQuotedAsJSON: true })
    .replaceAll(unreadable, (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** The settings of a stack file, by key. */
export function configOf(text: string): YamlMap {
  return parseStackFile(text).config as YamlMap;
}

function withoutSecrets(value: Yaml): Yaml {
  if (Array.isArray(value)) return value.map((item: Yaml) => withoutSecrets(item));
  if (!isMap(value)) return value;
  if (isEncrypted(value)) return dummySetting;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [key, withoutSecrets(item)]),
  );
}

/**
 * Creates a stack file for an offline preview, with dummies instead of secrets.
 *
 * @param text the stack file
 * @param encryptionSalt of the stack that uses the new file
 */
export function dummyStackFile(text: string, encryptionSalt?: string): string {
  const { config, sections } = parseStackFile(text);
  const valid = validParts(settingsSchema, sections);
  const { backup, vault } = requiredSecrets(valid);
  const ofApps = appSecretKeys(appsOf(valid).map(({ app }) => app)).map((key) => `apps:${key}`);
  const required = [...(backup ? backupSecretKeys : []), ...vault, ...ofApps];
  const settings = Object.entries(config as YamlMap).filter(
    ([key]) => dummySecrets[key] === undefined,
  );
  return stackFileYaml({
    ...(encryptionSalt !== undefined && { encryptionsalt: encryptionSalt }),
    config: {
      ...Object.fromEntries(required.map((key) => [fullKey(key), dummySetting])),
      ...Object.fromEntries(settings.map(([key, value]) => [key, withoutSecrets(value)])),
      ...dummySecrets,
    },
  });
}

/** Keys of secrets that are not encrypted in a stack file. */
export function secretsInClear(text: string): readonly string[] {
  const { config, sections } = parseStackFile(text);
  return clearSecretKeys(config, sections["apps"]);
}

/**
 * Rejects a stack file with secrets in clear.
 *
 * @throws StackFileError with all problems of the file
 */
export function refuseSecretsInClear(text: string, stack: string): void {
  if (secretsInClear(text).length === 0) return;
  try {
    parseSettings(text, stack);
  } catch (error) {
    throw new StackFileError(messageOf(error));
  }
}

/** Encryption salt of a stack file; undefined if it has none. */
export function encryptionSaltOf(text: string): string | undefined {
  const salt = parseYaml(text).document.get("encryptionsalt");
  return typeof salt === "string" ? salt : undefined;
}
