import path from "node:path";
import { messageOf } from "../../../base/messageOf";
import { BackupError } from "../../stack/bucket/backupError";
import { identityFile } from "../../stack/passphrase";
import { readLossy } from "../../../base/text";
import { readIdentities } from "./encryption";

/** The public key of the project's age identity. @throws BackupError if the file has no identity */
export async function recipientOf(directory: string): Promise<string> {
  const { identityToRecipient } = await import("age-encryption");
  const file = identityFile(directory);
  try {
    const [identity = ""] = await readIdentities(readLossy(file));
    return await identityToRecipient(identity);
  } catch (error) {
    throw new BackupError(`${path.relative(directory, file)}: ${messageOf(error)}`);
  }
}
