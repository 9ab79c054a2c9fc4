import { generateKeyPair } from "node:crypto";
import { promisify } from "node:util";
import { sealingCertificateOf } from "../../../base/secrets/sealingCertificate";
import type { KeyMaker } from "../../base/machine";

/** That of the keys that the controller of Sealed Secrets generates. */
const lifetimeDays = 3_650;
const dayMilliseconds = 86_400_000;

/** The secrets of Sealed Secrets in PEM, by their keys in the stack file. */
export type SealingKeys = Readonly<Record<"sealingCertificate" | "sealingPrivateKey", string>>;

/** Generates a private key and its self-signed certificate, in memory. Sealed Secrets encrypts with RSA only. */
export async function generateSealingKeys({
  sealingBits,
}: Pick<KeyMaker, "sealingBits">): Promise<SealingKeys> {
  const { privateKey } = await promisify(generateKeyPair)("rsa", { modulusLength: sealingBits });
  const sealingPrivateKey = privateKey.export({ type: "pkcs8", format: "pem" });
  const now = Date.now();
  const sealingCertificate = await sealingCertificateOf(sealingPrivateKey, {
    notBefore: new Date(now),
    notAfter: new Date(now + lifetimeDays * dayMilliseconds),
  });
  return { sealingCertificate, sealingPrivateKey };
}
