import { createPrivateKey, createPublicKey } from "node:crypto";

/** The bytes of an Ed25519 key in PKCS #8 before its seed (RFC 8410). */
const pkcs8Prefix = Buffer.from("302e020100300506032b657004220420", "hex");

export interface DeployKey {
  /** In PEM, as Flux reads it from the key `identity`. */
  readonly privateKey: string;
  /** A line of `authorized_keys`. */
  readonly publicKey: string;
}

/** The SSH key of 32 random bytes, which are given in base64. */
export function deployKeyOf(seed: string): DeployKey {
  const der = Buffer.concat([pkcs8Prefix, Buffer.from(seed, "base64")]);
  const key = createPrivateKey({ key: der, format: "der", type: "pkcs8" });
  const point = createPublicKey(key).export({ format: "der", type: "spki" }).subarray(-32);
  const wire = Buffer.concat([Buffer.from("\0\0\0\x0bssh-ed25519\0\0\0\x20"), point]);
  return {
    privateKey: key.export({ format: "pem", type: "pkcs8" }),
    publicKey: `ssh-ed25519 ${wire.toString("base64")}`,
  };
}
