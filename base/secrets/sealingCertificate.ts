import { createPrivateKey, createPublicKey, webcrypto } from "node:crypto";
import * as x509 from "./x509";

const algorithm = { name: "RSASSA-PKCS1-v1_5", hash: "SHA-256" };

interface Validity {
  readonly notBefore: Date;
  readonly notAfter: Date;
}

/** The self-signed certificate of a private key, both in PEM. The same arguments give the same text. */
export async function sealingCertificateOf(pem: string, validity: Validity): Promise<string> {
  const privateKey = createPrivateKey(pem);
  const keys = {
    privateKey: privateKey.toCryptoKey(algorithm, false, ["sign"]),
    publicKey: createPublicKey(privateKey).toCryptoKey(algorithm, true, ["verify"]),
  };
  const certificate = await x509.X509CertificateGenerator.createSelfSigned(
    {
      name: "CN=sealed-secrets",
      serialNumber: "01",
      ...validity,
      keys,
      signingAlgorithm: algorithm,
    },
    webcrypto,
  );
  return `${certificate.toString("pem")}\n`;
}
