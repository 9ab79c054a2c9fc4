import {
  createHash,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  X509Certificate,
} from "node:crypto";

/*
 * `sealingPrivateKey` has one or more private keys in PEM. The current key is that of `sealingCertificate`. The others
 * are former keys, which only decrypt.
 */

export interface SealingKey {
  /** Its text in the secret. */
  readonly pem: string;
  /** Of its public key, so it is no secret. */
  readonly fingerprint: string;
}

export interface Keyring {
  /** Undefined if the certificate belongs to none of the keys. */
  readonly current: SealingKey | undefined;
  readonly former: readonly SealingKey[];
}

/** The Secret with the current key. That of a former key has its fingerprint in place of `fixed`. */
export const sealingSecretName = (suffix = "fixed"): string => `sealed-secrets-key-${suffix}`;

/** Undefined for what the controller cannot use: other text, an encrypted key, or another algorithm than RSA. */
function fingerprintOf(readPublicKey: () => KeyObject): string | undefined {
  try {
    const key = readPublicKey();
    if (key.asymmetricKeyType !== "rsa") return undefined;
    const encoded = key.export({ type: "spki", format: "der" });
    return createHash("sha256").update(encoded).digest("hex").slice(0, 12);
  } catch {
    return undefined;
  }
}

/** The fingerprint of the key that a certificate encrypts for. */
export const certifiedFingerprint = (certificate: string): string | undefined =>
  fingerprintOf(() => new X509Certificate(certificate).publicKey);

/** A text with a single key stays as it is: other whitespace would replace its Secret. */
function pemBlocks(text: string): readonly string[] {
  const blocks =
    text.match(/-----BEGIN [A-Z ]*PRIVATE KEY-----[^]*?-----END [A-Z ]+-----\n?/g) ?? [];
  return blocks.length === 1 ? [text] : blocks;
}

/** The usable private keys of a text, each once. */
export function sealingKeysIn(text: string): readonly SealingKey[] {
  const keys = pemBlocks(text).flatMap((pem) => {
    // Without a passphrase, OpenSSL would ask for that of an encrypted key.
    const read = (): KeyObject => createPublicKey(createPrivateKey({ key: pem, passphrase: "" }));
    const fingerprint = fingerprintOf(read);
    return fingerprint === undefined ? [] : [[fingerprint, { pem, fingerprint }] as const];
  });
  return [...new Map(keys).values()];
}

export function keyringOf(certificate: string, privateKeys: string): Keyring {
  const [certified, keys] = [certifiedFingerprint(certificate), sealingKeysIn(privateKeys)];
  const current = keys.find(({ fingerprint }) => fingerprint === certified);
  return { current, former: keys.filter((key) => key !== current) };
}

/** The keys of `kept` that `added` lacks, followed by `added`. */
export function joinSealingKeys(kept: string, added: string): string {
  const repeated = sealingKeysIn(added).map(({ fingerprint }) => fingerprint);
  const others = sealingKeysIn(kept).filter(({ fingerprint }) => !repeated.includes(fingerprint));
  return [...others.map(({ pem }) => pem.trim()), added].join("\n");
}
