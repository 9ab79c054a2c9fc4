import { webcrypto } from "node:crypto";
import { ecdsa } from "../../base/secrets/signer";
import * as x509 from "../../base/secrets/x509";

/** A self-signed certificate in canonical PEM. */
export async function privateRoot({
  isAuthority = true,
  notAfter = "2200-01-01",
} = {}): Promise<string> {
  x509.cryptoProvider.set(webcrypto);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    name: "CN=Home",
    notBefore: new Date("2020-01-01"),
    notAfter: new Date(notAfter),
    keys: await webcrypto.subtle.generateKey(ecdsa, true, ["sign", "verify"]),
    signingAlgorithm: ecdsa,
    extensions: [new x509.BasicConstraintsExtension(isAuthority, undefined, true)],
  });
  return `${certificate.toString("pem").trim()}\n`;
}
