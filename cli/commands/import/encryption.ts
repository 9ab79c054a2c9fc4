import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { PassphraseCipher } from "../../../base/secrets/passphraseCipher";
import type { ParsedStackFile } from "../../../platform/stackFile/parsedStackFile";
import { parseYaml } from "../../../config/file/yamlText";
import { UsageError } from "../../base/command/exitCodes";
import { withTemporaryFolder } from "../../../base/temporaryFolder";
import type { StackContext } from "../../stack/context";

type Context = Pick<StackContext, "stack" | "interruption" | "prepare" | "pulumi">;
type Values = ReadonlyMap<string, string>;

async function byPassphrase(
  { stack, prepare }: Context,
  salt: string,
  values: Values,
): Promise<Values> {
  await prepare({ tools: [], passphrase: "required" });
  const cipher = new PassphraseCipher(process.env["PULUMI_CONFIG_PASSPHRASE"] ?? "", salt);
  if (!cipher.isCorrect) {
    throw new UsageError(
      `passphrase: expected that of the stack ${stack}, got another one`,
      "read -rs PULUMI_CONFIG_PASSPHRASE && export PULUMI_CONFIG_PASSPHRASE",
    );
  }
  return new Map([...values].map(([key, value]) => [key, cipher.encrypt(value)]));
}

/** Only Pulumi reaches another secrets provider. It writes to a copy, because it formats a file anew. */
async function byPulumi(
  { stack, interruption, prepare, pulumi }: Context,
  text: string,
  values: Values,
): Promise<Values> {
  await prepare({ tools: ["pulumi"] });
  const refusal = (reason: string): Error =>
    new FixableError(
      `Pulumi.${stack}.yaml: cannot encrypt the secrets: ${reason}`,
      "log in to its backend with 'pulumi login', or create a stack with 'hybrid init'. For a trial, omit --write",
    );
  return withTemporaryFolder("import", async (scratch) => {
    const copy = path.join(scratch, "stack.yaml");
    writeFileSync(copy, text, { mode: 0o600 });
    for (const [key, value] of values) {
      interruption.throwIfAborted();
      const args = ["config", "set", "--secret", "--config-file", copy, key];
      // Pulumi removes one line end.
      const { code, stderr } = await pulumi
        .with({ input: `${value}\n`, interrupts: "nobody" })
        .run(args);
      if (code !== 0) throw refusal(stderr.trim().replace(/^error: /, ""));
    }
    const { document } = parseYaml(readFileSync(copy, "utf8"));
    if (document.has("encryptionsalt")) throw refusal("the file has no key yet");
    return new Map(
      [...values.keys()].map((key) => [key, String(document.getIn(["config", key, "secure"]))]),
    );
  });
}

/** Encrypts values with the key of a stack, and changes no file of the project. */
export async function encrypted(
  context: Context,
  { yaml, text }: ParsedStackFile,
  values: Values,
): Promise<Values> {
  if (values.size === 0) return values;
  const salt = yaml.document.get("encryptionsalt");
  return typeof salt === "string"
    ? byPassphrase(context, salt, values)
    : byPulumi(context, text, values);
}
