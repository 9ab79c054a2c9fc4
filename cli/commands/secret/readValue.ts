import { messageOf } from "../../../base/messageOf";
import { type SecretSpec, smtpPasswordKey } from "../../../config/names/coreSecrets";
import { decodeText } from "../../../base/text";
import { UsageError } from "../../base/command/exitCodes";
import type { Terminal } from "../../base/terminal/terminal";
import type { Invocation } from "../../stack/command";

export type SetInvocation = Invocation<{ readonly fromFile: string | undefined }>;

async function fromFile(terminal: Terminal, file: string, key: string): Promise<string> {
  const bytes = await terminal.read(file, 1_048_576).catch((error: unknown) => {
    if (file === "-") throw error;
    throw new UsageError(`--from-file: ${messageOf(error)}`, "correct the path");
  });
  if (bytes === undefined)
    throw new UsageError(`${key}: expected at most 1 MiB, got more`, "give only the secret");
  try {
    return decodeText(bytes);
  } catch {
    throw new UsageError(
      `${key}: expected a text in UTF-8, got binary data or another encoding from ${file === "-" ? "standard input" : file}`,
      "save it as UTF-8. Encode binary data, for example with base64",
    );
  }
}

/** The prompt ends at the first line end of a pasted text, drops tabs, and replaces bytes that are not UTF-8. */
async function fromPrompt(terminal: Terminal, key: string, withFile: string): Promise<string> {
  const { stdin } = terminal.streams;
  let keys = "";
  const record = (chunk: Buffer | string): void => {
    keys += chunk.toString();
  };
  // Unlike `on`, this does not start to read before the prompt does.
  stdin.prependListener("data", record);
  const text = await terminal
    .prompt(key, { isHidden: true })
    .finally(() => stdin.off("data", record));
  if (!/\t|[\r\n] *\S/.test(keys) && !text.includes("\uFFFD")) return text;
  throw new UsageError(
    `${key}: expected one line in UTF-8 without tabs at the prompt, got other input`,
    withFile,
  );
}

/**
 * A password can contain any character, so it loses only the line end of its single line. No token, URL or PEM text has
 * spaces at its ends.
 */
function withoutPadding(text: string, spec?: SecretSpec): string {
  const isFreeText = spec === undefined || spec.key === smtpPasswordKey;
  return isFreeText
    ? text.replace(/^([^\r\n]*)(\r\n?|\n)$/, "$1")
    : text.replaceAll(/\r\n?/g, "\n").trim();
}

/** Reads a secret from its file, from standard input or from a prompt. @throws UsageError if it cannot be stored exactly */
export async function readValue(
  { stack, options: { fromFile: file = "-" }, terminal }: SetInvocation,
  key: string,
  spec?: SecretSpec,
): Promise<string> {
  if (file !== "-" || !terminal.isInteractive)
    return withoutPadding(await fromFile(terminal, file, key), spec);
  const withFile = `hybrid secret set ${key} --from-file ${spec?.file ?? "<file>"} --stack ${stack}`;
  if (spec?.file !== undefined) throw new UsageError(`${key}: has several lines`, withFile);
  return withoutPadding(await fromPrompt(terminal, key, withFile), spec);
}
