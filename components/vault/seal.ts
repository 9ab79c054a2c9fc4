import type { Settings } from "../../config/sections/settings";
import type { VaultSecretKey } from "../../config/names/coreSecrets";
import type { HclBlock } from "./hcl";

export type SealSettings = Pick<Settings["vault"], "unseal" | "formerUnseal">;
type Unseal = SealSettings["unseal"];
type Former = NonNullable<SealSettings["formerUnseal"]>;

/** Configuration for auto-unseal. */
export interface Seal {
  /** Empty with `shamir`. During a seal migration, the new and the former seal. */
  readonly blocks: readonly HclBlock[];
  /** Environment variable of the server for each secret. */
  readonly variables: Readonly<Partial<Record<VaultSecretKey, string>>>;
}

/** Public CA certificates in the images of Vault and OpenBao. */
export const systemCaFile = "/etc/ssl/certs/ca-certificates.crt";

const keyId = (keyNumber: number): string => `key-${String(keyNumber)}`;
/** File name of a static unseal key. */
export const keyFile = (keyNumber: number): string => `${keyId(keyNumber)}.base64`;

function attributesOf(
  unseal: Exclude<Unseal, { by: "shamir" }> | Former,
  keyNumber: number,
  directory: string,
) {
  switch (unseal.by) {
    case "static": {
      const keyUrl = (number: number): string => `file://${directory}/${keyFile(number)}`;
      return {
        current_key_id: keyId(keyNumber),
        current_key: keyUrl(keyNumber),
        // During a key rotation, the server decrypts with the previous key and encrypts with the current
        // one.
        ...(keyNumber > 1 && {
          previous_key_id: keyId(keyNumber - 1),
          previous_key: keyUrl(keyNumber - 1),
        }),
      };
    }
    case "transit":
      return {
        address: unseal.address,
        key_name: unseal.keyName,
        mount_path: `${unseal.mountPath}/`,
        // The default is the CA of this Vault, from the environment variable for its command line.
        tls_ca_cert: systemCaFile,
      };
    case "awskms":
      return { region: unseal.region, kms_key_id: unseal.kmsKeyId };
    case "gcpckms":
      return {
        credentials: `${directory}/vaultGcpCredentials`,
        project: unseal.project,
        region: unseal.region,
        key_ring: unseal.keyRing,
        crypto_key: unseal.cryptoKey,
      };
    case "azurekeyvault":
      return {
        tenant_id: unseal.tenantId,
        client_id: unseal.clientId,
        vault_name: unseal.vaultName,
        key_name: unseal.keyName,
      };
  }
}

const variables: Readonly<Record<Unseal["by"], Seal["variables"]>> = {
  static: {},
  // OpenBao reads the same variable.
  transit: { vaultTransitToken: "VAULT_TOKEN" },
  awskms: {
    vaultAwsAccessKeyId: "AWS_ACCESS_KEY_ID",
    vaultAwsSecretAccessKey: "AWS_SECRET_ACCESS_KEY",
  },
  gcpckms: {},
  azurekeyvault: { vaultAzureClientSecret: "AZURE_CLIENT_SECRET" },
  shamir: {},
};

/** @param directory mount path of the Secret with the unseal keys */
export function sealOf({ unseal, formerUnseal: former }: SealSettings, directory: string): Seal {
  const block = (
    seal: Exclude<Unseal, { by: "shamir" }> | Former,
    isDisabled: boolean,
  ): HclBlock => {
    const attributes = attributesOf(seal, unseal.keyNumber, directory);
    const body = { attributes: { ...attributes, ...(isDisabled && { disabled: true }) } };
    return { type: "seal", labels: [seal.by], body };
  };
  return {
    blocks: [
      ...(unseal.by === "shamir" ? [] : [block(unseal, false)]),
      ...(former === undefined ? [] : [block(former, true)]),
    ],
    variables: { ...variables[unseal.by], ...(former && variables[former.by]) },
  };
}

/** Whether the servers need the unseal keys that the program generates. */
export const usesStaticKeys = ({ unseal, formerUnseal }: SealSettings): boolean =>
  unseal.by === "static" || formerUnseal?.by === "static";
