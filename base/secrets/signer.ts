import { createPrivateKey, type KeyObject, webcrypto } from "node:crypto";

/** Imported dynamically, because the package has only ES modules. */
const importCurves = () => import("@noble/curves/nist.js");

/** Key algorithm of new certificates and of the Kubernetes CA. */
export const ecdsa = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" } as const;

/** Private key and algorithm of a CA. */
interface Signer {
  readonly signingKey: webcrypto.CryptoKey;
  readonly signingAlgorithm: typeof ecdsa | { readonly name: "Ed25519" };
}

/**
 * Parses the private key of a Talos, Kubernetes or etcd CA. The key of the Talos CA has a PEM label that
 * OpenSSL does not support.
 */
export const readPrivateKey = (pem: string): KeyObject =>
  createPrivateKey(pem.replaceAll("ED25519 PRIVATE KEY", "PRIVATE KEY"));

/** Imports the private key of a CA: ECDSA on P-256, or Ed25519. */
export async function createSigner(privateKeyPem: string): Promise<Signer> {
  const key = readPrivateKey(privateKeyPem);
  const signingAlgorithm =
    key.asymmetricKeyType === "ed25519" ? ({ name: "Ed25519" } as const) : ecdsa;
  const der = key.export({ format: "der", type: "pkcs8" });
  const signingKey = await webcrypto.subtle.importKey("pkcs8", der, signingAlgorithm, false, [
    "sign",
  ]);
  return { signingKey, signingAlgorithm };
}

/** The signing part of WebCrypto. */
interface SigningCrypto {
  readonly subtle: {
    readonly sign: (
      algorithm: webcrypto.Algorithm,
      key: webcrypto.CryptoKey,
      text: ArrayBuffer,
    ) => Promise<ArrayBuffer | Uint8Array>;
  };
}

/**
 * Creates a WebCrypto replacement with deterministic signatures, so that a certificate does not change on
 * every run. For ECDSA this needs the nonces of RFC 6979, which WebCrypto does not support.
 */
export async function deterministicCrypto(privateKeyPem: string): Promise<SigningCrypto> {
  const key = readPrivateKey(privateKeyPem);
  if (key.asymmetricKeyType === "ed25519") return webcrypto;
  const { p256 } = await importCurves();
  const secret = Buffer.from(key.export({ format: "jwk" }).d ?? "", "base64url");
  return {
    subtle: {
      sign: (_algorithm, _key, text) =>
        Promise.resolve(p256.sign(new Uint8Array(text), secret, { lowS: false })),
    },
  };
}

/** Derives a P-256 key from 48 random bytes. */
export async function derivePrivateKey(seed: Uint8Array): Promise<KeyObject> {
  const { p256 } = await importCurves();
  const secret = p256.utils.randomSecretKey(seed);
  const point = Buffer.from(p256.getPublicKey(secret, false));
  const key = {
    kty: "EC",
    crv: "P-256",
    d: Buffer.from(secret).toString("base64url"),
    x: point.subarray(1, 33).toString("base64url"),
    y: point.subarray(33).toString("base64url"),
  };
  return createPrivateKey({ format: "jwk", key });
}
