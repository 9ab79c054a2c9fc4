import { fullKey } from "../../../config/file/stackKeys";
import { exitCodes } from "../../base/command/exitCodes";
import type { Invocation } from "../../stack/command";
import { generateSealingKeys } from "../../stack/project/sealingKeys";
import { StackSecrets } from "../../stack/project/stackSecrets";

const pair = ["sealingCertificate", "sealingPrivateKey"] as const;

/** Never replaces a key: nothing else decrypts what was sealed for it. */
export async function run(invocation: Invocation): Promise<number> {
  const { stack, interruption, terminal } = invocation;
  const secrets = new StackSecrets(invocation);
  const [missing, present] = [true, false].map((isMissing) =>
    pair.find((key) => (secrets.stateOf(fullKey(key)) === "missing") === isMissing),
  );
  if (missing === undefined) {
    terminal.print(`${pair.join(" and ")} are set; nothing was changed`);
    return exitCodes.success;
  }
  if (present !== undefined) {
    throw new Error(
      `${missing}: is missing, but ${present} is set. Fix: 'hybrid secret set ${missing} --from-file <file> --stack ${stack}'; ` +
        `for a new pair, first remove ${fullKey(present)} from Pulumi.${stack}.yaml`,
    );
  }
  secrets.refuseMisreadValues();
  const keys = await generateSealingKeys(invocation.keyMaker);
  interruption.throwIfAborted();
  for (const key of pair) await secrets.set(fullKey(key), keys[key].trim());
  terminal.print(`generated ${pair.join(" and ")} in Pulumi.${stack}.yaml`);
  return exitCodes.success;
}
