import { hkdfSync } from "node:crypto";

/* Data depends on the results of this file. Never change what it returns for the same arguments. */

const expand = (seed: string, info: readonly (string | number)[], length: number): Buffer =>
  Buffer.from(hkdfSync("sha256", seed, "hybrid", JSON.stringify(info), length));

/** 32 bytes by HKDF. They reveal neither the seed nor the key of another purpose, name or counter. */
export const deriveKey = (seed: string, purpose: string, name: string, counter = 1): Buffer =>
  expand(seed, [purpose, name, counter], 32);

const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
/** Larger bytes would make the first letters more frequent. */
const usableBytes = 256 - (256 % alphabet.length);

/** Letters and digits, which need no escapes in URLs and files. Texts of different lengths are unrelated. */
export function deriveText(
  seed: string,
  purpose: string,
  name: string,
  counter: number,
  length: number,
): string {
  const key = deriveKey(seed, purpose, name, counter).toString("hex");
  let text = "";
  for (let block = 0; text.length < length; block++) {
    for (const byte of expand(key, [length, block], 64)) {
      if (byte < usableBytes) text += alphabet.charAt(byte % alphabet.length);
    }
  }
  return text.slice(0, length);
}
