import { createPublicKey, hkdfSync, webcrypto } from "node:crypto";
import {
  derivePrivateKey,
  readPrivateKey,
  deterministicCrypto,
  createSigner,
} from "../../../base/secrets/signer";
import type { Validity } from "./validity";

/** Certificate and private key of a CA in PEM. */
export interface CertificateAuthority {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

/** TLS client certificate with its private key and its CA certificate, in PEM. */
export interface ClientCredentials {
  readonly authorityPem: string;
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

const keySeedBytes = 48;
const serialNumberBytes = 16;

/**
 * Signs a client certificate for the Kubernetes API or the Talos API.
 *
 * The result is deterministic, so a preview shows a difference only when an argument changes. The private
 * key of the client is derived from the private key of the CA.
 *
 * @param subject distinguished name. Its organization is the group of the client
 */
export async function clientCertificate(
  authority: CertificateAuthority,
  subject: string,
  { notBefore, notAfter }: Validity,
): Promise<ClientCredentials> {
  const { certificatePem: authorityPem, privateKeyPem: authorityKeyPem } = authority;
  const purpose = ["client certificate", subject, notBefore.toISOString(), notAfter.toISOString()];
  const authorityKey = readPrivateKey(authorityKeyPem).export({ format: "der", type: "pkcs8" });
  const length = keySeedBytes + serialNumberBytes;
  const seed = Buffer.from(hkdfSync("sha256", authorityKey, "", purpose.join("\n"), length));
  const privateKey = await derivePrivateKey(seed.subarray(0, keySeedBytes));
  // It has 200 modules, and the preview of a new cluster signs nothing.
  const x509 = await import("../../../base/secrets/x509");
  x509.cryptoProvider.set(webcrypto);
  const certificate = await x509.X509CertificateGenerator.create(
    {
      serialNumber: seed.subarray(keySeedBytes).toString("hex"),
      subject,
      issuer: new x509.X509Certificate(authorityPem).subject,
      notBefore,
      notAfter,
      publicKey: createPublicKey(privateKey).export({ format: "der", type: "spki" }),
      ...(await createSigner(authorityKeyPem)),
      extensions: [
        new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
        new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.clientAuth]),
      ],
    },
    // With a serial number and the bytes of the public key, the generator only signs.
    (await deterministicCrypto(authorityKeyPem)) as Crypto,
  );
  return {
    authorityPem,
    certificatePem: certificate.toString("pem"),
    privateKeyPem: privateKey.export({ format: "pem", type: "pkcs8" }),
  };
}
