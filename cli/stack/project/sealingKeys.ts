import { webcrypto } from "node:crypto";
import * as x509 from "../../../config/base/secrets/x509";
import type { KeyMaker } from "../../base/machine";

/** Sealed Secrets encrypts with RSA only. The lifetime is that of the keys that its controller generates. */
const algorithm = {
  name: "RSASSA-PKCS1-v1_5",
  hash: "SHA-256",
  publicExponent: new Uint8Array([1, 0, 1]),
};
const lifetimeDays = 3_650;
const dayMilliseconds = 86_400_000;

/** The secrets of Sealed Secrets in PEM, by their keys in the stack file. */
export type SealingKeys = Readonly<Record<"sealingCertificate" | "sealingPrivateKey", string>>;

/** Generates a private key and its self-signed certificate, in memory. */
export async function generateSealingKeys({ sealingBits }: KeyMaker): Promise<SealingKeys> {
  const sized = { ...algorithm, modulusLength: sealingBits };
  const keys = await webcrypto.subtle.generateKey(sized, true, ["sign", "verify"]);
  const now = Date.now();
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(
    {
      name: "CN=sealed-secrets",
      notBefore: new Date(now),
      notAfter: new Date(now + lifetimeDays * dayMilliseconds),
      keys,
      signingAlgorithm: algorithm,
    },
    webcrypto,
  );
  const key = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
  return {
    sealingCertificate: `${certificate.toString("pem")}\n`,
    sealingPrivateKey: `${x509.PemConverter.encode(key, "PRIVATE KEY")}\n`,
  };
}
