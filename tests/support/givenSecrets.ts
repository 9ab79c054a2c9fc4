import { randomBytes, randomUUID } from "node:crypto";
import { backupSecretKeys, vaultSecretKeys } from "../../config/names/coreSecrets";

const hex = (): string => randomBytes(32).toString("hex");

const pem = (label: string): string => {
  const body =
    randomBytes(96)
      .toString("base64")
      .match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${label}-----`, ...body, `-----END ${label}-----`, ""].join("\n");
};

/**
 * A valid random value for every secret of a stack file. The values are unique, so a search for them has no
 * false matches.
 */
export const givenSecrets = (): Readonly<Record<string, string>> => ({
  "hybrid:hcloudToken": hex(),
  "hybrid:hcloudCsiToken": hex(),
  "hybrid:proxmoxApiToken": `drill@pve!given=${randomUUID()}`,
  "hybrid:sealingCertificate": pem("CERTIFICATE"),
  "hybrid:sealingPrivateKey": pem("PRIVATE KEY"),
  ...Object.fromEntries(
    [...backupSecretKeys, ...vaultSecretKeys].map((key) => [`hybrid:${key}`, hex()]),
  ),
});
