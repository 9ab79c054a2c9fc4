import { joinSealingKeys } from "../../../base/secrets/sealingKeys";
import { fullKey } from "../../../config/file/configKeys";
import type { StackContext } from "../../stack/context";
import type { StackSecrets } from "../../stack/project/stackSecrets";

const key = "sealingPrivateKey";

/** Adds private keys to those of the stack file, which may be the only copy. */
export async function addSealingKeys(
  context: Pick<StackContext, "secrets">,
  secrets: StackSecrets,
  added: string,
): Promise<void> {
  const isEncrypted = secrets.stateOf(fullKey(key)) === "set";
  const kept = isEncrypted ? (await context.secrets())[key] : secrets.file.config[fullKey(key)];
  await secrets.set(fullKey(key), joinSealingKeys(typeof kept === "string" ? kept : "", added));
}
