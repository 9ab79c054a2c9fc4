import { encodeBase64, hashSync } from "bcryptjs";

/**
 * A hash for password files. The provider hashes only passwords of its own.
 *
 * @param salt 16 bytes
 */
export const bcrypt = (password: string, salt: Buffer): string =>
  hashSync(password, `$2a$10$${encodeBase64(salt, 16)}`);
