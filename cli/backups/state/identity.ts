import { readFileSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../../config/messageOf";
import { decodeText } from "../../../config/yamlText";
import { BackupError } from "../../stack/bucket/backupError";
import { identityFile } from "../../stack/passphrase";
import { readIdentities } from "./encryption";

/** The public key of the project's age identity. @throws BackupError if the file has no identity */
export async function recipientOf(directory: string): Promise<string> {
  const { identityToRecipient } = await import("age-encryption");
  const file = identityFile(directory);
  try {
    const [identity = ""] = await readIdentities(decodeText(readFileSync(file)));
    return await identityToRecipient(identity);
  } catch (error) {
    throw new BackupError(`${path.relative(directory, file)}: ${messageOf(error)}`);
  }
}
