import { createCipheriv, createDecipheriv, hkdfSync, pbkdf2Sync, randomBytes } from "node:crypto";

const algorithm = "aes-256-gcm";
const authTagLength = 16;

/** Pulumi encrypts this text into `encryptionsalt`, to recognize the passphrase. */
const checkText = "pulumi";

const bytes = (base64 = ""): Buffer => Buffer.from(base64, "base64");

/** By passphrase and salt. Each takes half a second. */
const keys = new Map<string, Buffer>();

/**
 * Encrypts values in the format of Pulumi's passphrase provider. `pulumi config set` takes half a second for each
 * value and rewrites the stack file, and `config set-all` takes values as arguments.
 */
export class PassphraseCipher {
  /** The value of `encryptionsalt` in the stack file: `v1:<salt>:<an encrypted text>`. */
  public readonly encryptionSalt: string;
  readonly #key: Buffer;

  /** @param encryptionSalt of an existing stack. Default: a new one */
  public constructor(passphrase: string, encryptionSalt?: string) {
    const salt =
      encryptionSalt === undefined ? randomBytes(8) : bytes(encryptionSalt.split(":")[1]);
    const id = JSON.stringify([passphrase, salt]);
    this.#key = keys.get(id) ?? pbkdf2Sync(passphrase, salt, 1_000_000, 32, "sha256");
    keys.set(id, this.#key);
    this.encryptionSalt =
      encryptionSalt ?? `v1:${salt.toString("base64")}:${this.encrypt(checkText)}`;
  }

  /** Whether the passphrase belongs to the salt. */
  public get isCorrect(): boolean {
    return this.decrypt(this.encryptionSalt.split(":").slice(2).join(":")) !== undefined;
  }

  /** A key for another use. It reveals neither the passphrase nor the key of the secrets. */
  public keyFor(purpose: string): Buffer {
    return Buffer.from(hkdfSync("sha256", this.#key, "hybrid", purpose, 32));
  }

  public encrypt(value: string): string {
    const nonce = randomBytes(12);
    const cipher = createCipheriv(algorithm, this.#key, nonce);
    const data = Buffer.concat([cipher.update(value), cipher.final(), cipher.getAuthTag()]);
    return `v1:${nonce.toString("base64")}:${data.toString("base64")}`;
  }

  /** @returns undefined if the value has another key, or is corrupted */
  public decrypt(secure: string): string | undefined {
    const [, nonce, text] = secure.split(":");
    const data = bytes(text);
    try {
      const decipher = createDecipheriv(algorithm, this.#key, bytes(nonce), { authTagLength });
      decipher.setAuthTag(data.subarray(-authTagLength));
      const start = decipher.update(data.subarray(0, -authTagLength));
      return Buffer.concat([start, decipher.final()]).toString();
    } catch {
      return undefined;
    }
  }
}
