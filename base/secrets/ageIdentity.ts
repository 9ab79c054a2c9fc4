import { createPrivateKey, createPublicKey } from "node:crypto";

/** Purpose and name of the derived key that decrypts the backups of etcd and the DNS database. */
export const ageKey = ["backups", "age"] as const;

const alphabet = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
const generator = [0x3b6a57b2, 0x26508e6d, 0x1ea119fa, 0x3d4233dd, 0x2a1462b3];

/** The text form of age's keys (BIP 173). */
function bech32(prefix: string, bytes: Buffer): string {
  const bits = [...bytes].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  const words = (bits.match(/.{1,5}/g) ?? []).map((five) =>
    Number.parseInt(five.padEnd(5, "0"), 2),
  );
  const codes = [...Buffer.from(prefix)];
  const expanded = [...codes.map((code) => code >> 5), 0, ...codes.map((code) => code & 31)];
  const remainder = [...expanded, ...words, 0, 0, 0, 0, 0, 0].reduce(
    (sum, word) =>
      generator.reduce(
        (next, term, bit) => ((sum >> (25 + bit)) & 1 ? next ^ term : next),
        ((sum & 0x1ffffff) << 5) ^ word,
      ),
    1,
  );
  const checksum = [25, 20, 15, 10, 5, 0].map((shift) => ((remainder ^ 1) >> shift) & 31);
  return `${prefix}1${[...words, ...checksum].map((word) => alphabet.charAt(word)).join("")}`;
}

/** Precedes the 32 bytes of an X25519 key in PKCS #8. */
const pkcs8Header = "302e020100300506032b656e04220420";

/** The age identity with this private key, and its public key. @param hex 32 bytes */
export function ageKeyPair(hex: string): { readonly identity: string; readonly recipient: string } {
  const key = Buffer.from(pkcs8Header + hex, "hex");
  const publicKey = createPublicKey(createPrivateKey({ key, format: "der", type: "pkcs8" }));
  return {
    identity: bech32("age-secret-key-", Buffer.from(hex, "hex")).toUpperCase(),
    recipient: bech32("age", publicKey.export({ format: "der", type: "spki" }).subarray(-32)),
  };
}
