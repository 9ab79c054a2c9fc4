import { messageOf } from "../../../config/base/messageOf";
import { nearest } from "../../../config/base/nearest";
import { coreSecrets, type SecretSpec } from "../../../config/base/secrets/coreSecrets";
import { certifiedFingerprint, sealingKeysIn } from "../../../config/base/secrets/sealingKeys";
import { fullKey, shortKey } from "../../../config/file/stackKeys";
import { decodeText } from "../../../config/file/yamlText";
import { features } from "../../../features";
import { exitCodes, UsageError } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { StackSecrets } from "../../stack/project/stackSecrets";
import { addSealingKeys } from "./addSealingKeys";

type SetInvocation = Invocation<{ readonly fromFile: string | undefined }>;

const knownSecrets: readonly SecretSpec[] = [
  ...coreSecrets,
  ...Object.values(features).flatMap(({ secrets = [] }) => secrets),
];

/** The secret of a key; none for another namespace. No message has the word, which may be the value by mistake. */
function specOf(word: string): SecretSpec | undefined {
  if (/^(?!hybrid:)\w[\w-]*:[\w.-]+$/.test(word)) return undefined;
  const spec = knownSecrets.find(({ key }) => key === shortKey(word));
  if (spec !== undefined) return spec;
  const meant = nearest(
    shortKey(word).replace(/=.*/s, ""),
    knownSecrets.map(({ key }) => key),
  );
  const fix =
    meant === undefined ? "use a key of 'hybrid secret list'" : `hybrid secret set ${meant}`;
  throw new UsageError("key: expected a secret of the stack file, or apps:<key>", fix);
}

async function readValue(
  { stack, options: { fromFile }, terminal }: SetInvocation,
  key: string,
  spec?: SecretSpec,
): Promise<string> {
  const file = fromFile ?? "-";
  if (file !== "-" || !terminal.isInteractive) {
    const bytes = await terminal.read(file, 1_048_576).catch((error: unknown) => {
      if (file === "-") throw error;
      throw new UsageError(`--from-file: ${messageOf(error)}`, "correct the path");
    });
    if (bytes !== undefined) return decodeText(bytes);
    throw new UsageError(`${key}: expected at most 1 MiB, got more`, "give only the secret");
  }
  if (spec?.file === undefined) return terminal.prompt(key, { isHidden: true });
  throw new UsageError(
    `${key}: has several lines`,
    `hybrid secret set ${key} --from-file ${spec.file} --stack ${stack}`,
  );
}

/** Removes what an editor or a clipboard has added. The password of an application may have spaces at its ends. */
function cleanValue(text: string, spec?: SecretSpec): string {
  if (spec === undefined) return text.replace(/\r?\n$/, "");
  return text.replaceAll("\r\n", "\n").trim();
}

/** The controller of Sealed Secrets crashes at its start with any other value. */
function refuseUnusable(key: string, value: string): void {
  const fix = "correct the file, or run 'hybrid secret generate --rotate'";
  if (key === "sealingCertificate" && certifiedFingerprint(value) === undefined)
    throw new UsageError(
      `${key}: expected the certificate of an RSA key in PEM, got other text`,
      fix,
    );
  if (key === "sealingPrivateKey" && sealingKeysIn(value).length === 0)
    throw new UsageError(
      `${key}: expected an unencrypted RSA private key in PEM, got other text`,
      fix,
    );
}

export async function run(invocation: SetInvocation): Promise<number> {
  const [word = ""] = invocation.args;
  const spec = specOf(word);
  const key = shortKey(word);
  const secrets = new StackSecrets(invocation);
  secrets.refuseMisreadValues();
  const value = cleanValue(await readValue(invocation, key, spec), spec);
  if (value.trim() === "") {
    throw new UsageError(
      `${key}: expected a value, got none`,
      "type it, or use --from-file <file>",
    );
  }
  refuseUnusable(key, value);
  if (key === "sealingPrivateKey") await addSealingKeys(invocation, secrets, value);
  else await secrets.set(spec === undefined ? key : fullKey(key), value);
  invocation.terminal.print(
    `${key} is set in Pulumi.${invocation.stack}.yaml. 'hybrid up' applies it.`,
  );
  return exitCodes.success;
}
