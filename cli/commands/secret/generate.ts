import { existsSync } from "node:fs";
import path from "node:path";
import { FixableError } from "../../../base/fixableError";
import { fullKey } from "../../../config/file/configKeys";
import { exitCodes } from "../../base/command/exitCodes";
import { writeBackupSettings } from "../../deploy/interview/project";
import type { Invocation } from "../../stack/command";
import { identityFile } from "../../stack/passphrase";
import { generateSealingKeys } from "../../stack/project/sealingKeys";
import { StackSecrets } from "../../stack/project/stackSecrets";
import { addSealingKeys } from "./addSealingKeys";

const pair = ["sealingCertificate", "sealingPrivateKey"] as const;

/** Gives the backups of the state a recipient, as `hybrid init` does. @returns whether they had none */
async function generateIdentity({
  directory,
  terminal,
}: Pick<Invocation<never>, "directory" | "terminal">): Promise<boolean> {
  const file = identityFile(directory);
  if (existsSync(file)) return false;
  await writeBackupSettings(directory);
  if (!existsSync(file)) return false;
  terminal.print(
    `generated ${path.relative(directory, file)}, which decrypts the backups of the state. Keep a copy on another machine`,
  );
  return true;
}

/** Never removes a key: nothing else decrypts what was sealed for it. */
export async function run(invocation: Invocation<{ readonly rotate: boolean }>): Promise<number> {
  const { stack, interruption, options, terminal } = invocation;
  const secrets = new StackSecrets(invocation);
  const [missing, present] = [true, false].map((isMissing) =>
    pair.find((key) => (secrets.stateOf(fullKey(key)) === "missing") === isMissing),
  );
  if (missing === undefined && !options.rotate) {
    if (!(await generateIdentity(invocation)))
      terminal.print(`${pair.join(" and ")} are set; nothing was changed`);
    return exitCodes.success;
  }
  if (present !== undefined && !options.rotate) {
    throw new FixableError(
      `${missing}: is missing, but ${present} is set`,
      `'hybrid secret set ${missing} --from-file <file> --stack ${stack}'; ` +
        "for a new pair, add --rotate",
    );
  }
  secrets.refuseMisreadValues();
  const keys = await generateSealingKeys(invocation.keyMaker);
  interruption.throwIfAborted();
  // In this order, the certificate always has its key.
  await addSealingKeys(invocation, secrets, keys.sealingPrivateKey.trim());
  await secrets.set(fullKey("sealingCertificate"), keys.sealingCertificate.trim());
  terminal.print(`generated ${pair.join(" and ")} in Pulumi.${stack}.yaml`);
  if (options.rotate)
    terminal.print("The former keys still decrypt. 'hybrid up' applies the new one.");
  else await generateIdentity(invocation);
  return exitCodes.success;
}
