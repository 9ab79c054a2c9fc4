import { generateSealingKeys } from "../../cli/stack/project/sealingKeys";
import { certifiedFingerprint } from "../../base/secrets/sealingKeys";

export interface SealingPair {
  readonly certificate: string;
  readonly key: string;
  readonly fingerprint: string;
}

/** A small key for Sealed Secrets, as `hybrid init` writes it. */
export async function newSealingPair(): Promise<SealingPair> {
  const { sealingCertificate: certificate, sealingPrivateKey: key } = await generateSealingKeys({
    sealingBits: 1_024,
  });
  return { certificate, key, fingerprint: certifiedFingerprint(certificate) ?? "" };
}
