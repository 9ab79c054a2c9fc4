/*
 * bcrypt, for password files. Node lacks it, and the provider hashes only passwords of its own. It hashes random
 * passwords and verifies none.
 */

const cost = 10;
const subkeys = 18;
const words = subkeys + 4 * 256;

/** Blowfish starts from the fraction of pi, here by Machin's formula. */
function fractionOfPi(): Uint32Array {
  const bits = BigInt(32 * (words + 2));
  const arctanOfInverse = (x: bigint): bigint => {
    let sum = 0n;
    for (let term = (1n << bits) / x, n = 1n; term !== 0n; term /= -x * x, n += 2n) sum += term / n;
    return sum;
  };
  const pi = 16n * arctanOfInverse(5n) - 4n * arctanOfInverse(239n);
  return Uint32Array.from({ length: words }, (_, index) =>
    Number(BigInt.asUintN(32, pi >> (bits - BigInt(32 * (index + 1))))),
  );
}

/** Encrypts the two words of `block` in place. `state` has the subkeys, then the four S-boxes. */
function encrypt(state: Uint32Array, block: Uint32Array): void {
  const at = (index: number): number => state[index] ?? 0;
  let left = block[0] ?? 0;
  let right = block[1] ?? 0;
  for (let round = 0; round < 16; round++) {
    const x = left ^ at(round);
    const sum = at(subkeys + (x >>> 24)) + at(subkeys + 256 + ((x >>> 16) & 255));
    left = right ^ ((sum ^ at(subkeys + 512 + ((x >>> 8) & 255))) + at(subkeys + 768 + (x & 255)));
    right = x;
  }
  block[0] = right ^ at(17);
  block[1] = left ^ at(16);
}

/** The word at an index of the endless repetition of some bytes. */
const wordOf = (bytes: Buffer, index: number): number =>
  [0, 1, 2, 3].reduce((word, n) => (word << 8) | (bytes[(4 * index + n) % bytes.length] ?? 0), 0);

function expandKey(state: Uint32Array, key: Buffer, salt?: Buffer): void {
  for (let index = 0; index < subkeys; index++) {
    state[index] = (state[index] ?? 0) ^ wordOf(key, index);
  }
  const block = new Uint32Array(2);
  for (let index = 0; index < words; index += 2) {
    if (salt) block.set(block.map((word, n) => word ^ wordOf(salt, index + n)));
    encrypt(state, block);
    state[index] = block[0] ?? 0;
    state[index + 1] = block[1] ?? 0;
  }
}

const base64Digits = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
const bcryptDigits = `./${base64Digits.slice(0, 62)}`;
const encode = (bytes: Buffer): string =>
  bytes
    .toString("base64url")
    .replaceAll(/./g, (digit) => bcryptDigits.charAt(base64Digits.indexOf(digit)));

let initialState: Uint32Array | undefined;

/** @param salt 16 bytes @returns `$2a$10$…` */
export function bcrypt(password: string, salt: Buffer): string {
  const key = Buffer.from(`${password}\0`);
  const state = (initialState ??= fractionOfPi()).slice();
  expandKey(state, key, salt);
  for (let round = 0; round < 2 ** cost; round++) {
    expandKey(state, key);
    expandKey(state, salt);
  }
  const hash = Buffer.from("OrpheanBeholderScryDoubt");
  for (let index = 0; index < 6; index += 2) {
    const block = Uint32Array.of(wordOf(hash, index), wordOf(hash, index + 1));
    for (let round = 0; round < 64; round++) encrypt(state, block);
    block.forEach((word, n) => hash.writeUInt32BE(word, 4 * (index + n)));
  }
  return `$2a$${cost}$${encode(salt)}${encode(hash.subarray(0, 23))}`;
}
