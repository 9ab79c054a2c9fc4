import { webcrypto } from "node:crypto";
import { isIP } from "node:net";
import * as x509 from "../base/secrets/x509";
import { ecdsa, createSigner } from "../base/secrets/signer";
import { type KeyPair, pemOf } from "./talos/secrets";

const clockSkewMilliseconds = 5 * 60_000;
/** Lifetime of control plane certificates in Talos. */
const lifetimeMilliseconds = 365 * 24 * 3_600_000;

export interface CertificateRequest {
  readonly subject: string;
  /** IP addresses and DNS names of a server certificate; default: a client certificate. */
  readonly names?: readonly string[];
}

export interface SignedCertificate {
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

const usages = [x509.ExtendedKeyUsage.clientAuth, x509.ExtendedKeyUsage.serverAuth];

function contentOf(names: readonly string[]) {
  const now = Date.now();
  return {
    notBefore: new Date(now - clockSkewMilliseconds),
    notAfter: new Date(now + lifetimeMilliseconds),
    extensions: [
      new x509.KeyUsagesExtension(x509.KeyUsageFlags.digitalSignature, true),
      new x509.ExtendedKeyUsageExtension(names.length > 0 ? usages : usages.slice(0, 1)),
      ...(names.length > 0
        ? [
            new x509.SubjectAlternativeNameExtension(
              names.map((value) => ({ type: isIP(value) ? ("ip" as const) : "dns", value })),
            ),
          ]
        : []),
    ],
  };
}

/** A certificate that is signed with its own key. @param extensions in place of those of a server or a client */
export async function selfSigned(
  { subject, names = [] }: CertificateRequest,
  extensions?: x509.Extension[],
): Promise<SignedCertificate> {
  x509.cryptoProvider.set(webcrypto);
  const keys = await webcrypto.subtle.generateKey(ecdsa, true, ["sign", "verify"]);
  const privateKey = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
  const certificate = await x509.X509CertificateGenerator.createSelfSigned({
    ...contentOf(names),
    ...(extensions && { extensions }),
    name: subject,
    keys,
    signingAlgorithm: ecdsa,
  });
  return {
    certificatePem: certificate.toString("pem"),
    privateKeyPem: x509.PemConverter.encode(privateKey, "PRIVATE KEY"),
  };
}

export class Authority {
  readonly certificatePem: string;
  readonly privateKeyPem: string;

  public constructor({ cert, key }: KeyPair) {
    this.certificatePem = pemOf(cert);
    this.privateKeyPem = pemOf(key);
  }

  public async sign(request: CertificateRequest): Promise<SignedCertificate> {
    const keys = await webcrypto.subtle.generateKey(ecdsa, true, ["sign", "verify"]);
    const privateKey = await webcrypto.subtle.exportKey("pkcs8", keys.privateKey);
    return {
      certificatePem: await this.#certificate(request, keys.publicKey),
      privateKeyPem: x509.PemConverter.encode(privateKey, "PRIVATE KEY"),
    };
  }

  /** Signs a new certificate for an existing key. */
  public async renew(request: CertificateRequest, earlier: SignedCertificate): Promise<string> {
    x509.cryptoProvider.set(webcrypto);
    const { publicKey } = new x509.X509Certificate(earlier.certificatePem);
    const { rawData } = publicKey;
    const key = await webcrypto.subtle.importKey("spki", rawData, ecdsa, true, ["verify"]);
    return this.#certificate(request, key);
  }

  async #certificate(
    { subject, names = [] }: CertificateRequest,
    publicKey: webcrypto.CryptoKey,
  ): Promise<string> {
    x509.cryptoProvider.set(webcrypto);
    const issuer = new x509.X509Certificate(this.certificatePem);
    const { signingKey, signingAlgorithm } = await createSigner(this.privateKeyPem);
    const content = contentOf(names);
    // As Go does. Python rejects a certificate without it since 3.13.
    const keyId = issuer.getExtension(x509.SubjectKeyIdentifierExtension)?.keyId;
    const ofIssuer = keyId === undefined ? [] : [new x509.AuthorityKeyIdentifierExtension(keyId)];
    const certificate = await x509.X509CertificateGenerator.create({
      ...content,
      extensions: [...content.extensions, ...ofIssuer],
      subject,
      issuer: issuer.subject,
      publicKey,
      signingKey,
      signingAlgorithm,
    });
    return certificate.toString("pem");
  }
}

/** A new root. */
export async function newAuthority(subject: string): Promise<Authority> {
  const root = await selfSigned({ subject }, [
    new x509.BasicConstraintsExtension(true, undefined, true),
  ]);
  return new Authority({ cert: btoa(root.certificatePem), key: btoa(root.privateKeyPem) });
}
