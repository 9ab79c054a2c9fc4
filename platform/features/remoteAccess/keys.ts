import { createPrivateKey, createPublicKey } from "node:crypto";

/** PKCS #8 of X25519, without the 32 bytes of the key (RFC 8410). */
const prefix = Buffer.from("302e020100300506032b656e04220420", "hex");

/** As `wg pubkey`. Both keys are in base64. */
export function publicKeyOf(privateKey: string): string {
  const key = Buffer.concat([prefix, Buffer.from(privateKey, "base64")]);
  return createPublicKey(createPrivateKey({ key, format: "der", type: "pkcs8" }))
    .export({ format: "der", type: "spki" })
    .subarray(-32)
    .toString("base64");
}
