import { messageOf } from "../../../base/messageOf";
import { BackupError } from "../../stack/bucket/backupError";

/** The library is an ES module; the program is compiled to CommonJS. */
const age = () => import("age-encryption");

export interface Encrypted {
  readonly ciphertext: Buffer;
  /** A temporary identity that decrypts this ciphertext, to verify the upload. It is never stored. */
  readonly oneTimeIdentity: string;
}

/** Encrypts a text for age recipients, in memory. */
export async function encrypt(text: string, recipients: readonly string[]): Promise<Encrypted> {
  const { Encrypter, generateX25519Identity, identityToRecipient } = await age();
  const oneTimeIdentity = await generateX25519Identity();
  const encrypter = new Encrypter();
  for (const recipient of [...recipients, await identityToRecipient(oneTimeIdentity)]) {
    encrypter.addRecipient(recipient);
  }
  return { ciphertext: Buffer.from(await encrypter.encrypt(text)), oneTimeIdentity };
}

/** None of the identities belongs to a recipient. */
export class WrongIdentityError extends BackupError {}

/** Part of the library's error message. */
const noMatch = "no identity matched";

/**
 * @throws WrongIdentityError if none of the identities belongs to a recipient
 * @throws BackupError if the ciphertext is corrupted
 */
export async function decryptBytes(
  ciphertext: Uint8Array,
  identities: readonly string[],
): Promise<Uint8Array> {
  const { Decrypter } = await age();
  const decrypter = new Decrypter();
  for (const identity of identities) decrypter.addIdentity(identity);
  try {
    return await decrypter.decrypt(ciphertext);
  } catch (error) {
    const reason = messageOf(error);
    if (reason.includes(noMatch)) {
      throw new WrongIdentityError("no given identity can decrypt it");
    }
    throw new BackupError(`is corrupted: ${reason}`);
  }
}

export const decrypt = async (
  ciphertext: Uint8Array,
  identities: readonly string[],
): Promise<string> => new TextDecoder().decode(await decryptBytes(ciphertext, identities));

/** Whether a text is a valid age recipient, including its checksum. */
export async function isRecipient(text: string): Promise<boolean> {
  const { Encrypter } = await age();
  try {
    new Encrypter().addRecipient(text);
    return true;
  } catch {
    return false;
  }
}

/**
 * Reads the identities of a file that `age-keygen` wrote: one in each line, except comments.
 *
 * @throws BackupError without the content of the file
 */
export async function readIdentities(text: string): Promise<readonly string[]> {
  const lines = text.split("\n").map((line) => line.trim());
  const identities = lines.filter((line) => line !== "" && !line.startsWith("#"));
  const { Decrypter } = await age();
  const decrypter = new Decrypter();
  try {
    if (identities.length === 0) throw new Error("empty");
    for (const identity of identities) decrypter.addIdentity(identity);
  } catch {
    throw new BackupError(
      "contains no valid age identity",
      "use a file that 'age-keygen -o <file>' wrote, with a line AGE-SECRET-KEY-1…",
    );
  }
  return identities;
}
