import type { Site } from "../sections/settings";
import { isRecord } from "../../base/values";

/** A secret of the stack file: `hybrid:<key>`. */
export interface SecretSpec {
  readonly key: string;
  /** For the reference and the editor. */
  readonly description: string;
  /** The file that the command reads, for a secret with several lines. */
  readonly file?: string;
  /** `hybrid secret generate` creates it. */
  readonly isGenerated?: true;
  /** Its value in offline previews and in the lab, if it must have a format. */
  readonly dummy?: string;
  /** The path of the setting whose value `true` needs it. People write the secret itself there. */
  readonly switchedOnBy?: string;
  /** It is needed only with a server or VM at this site. */
  readonly site?: Site;
}

const dummyPem = (label: string): string =>
  `-----BEGIN ${label}-----\n${Buffer.from("dummy").toString("base64")}\n-----END ${label}-----\n`;

/** A Hetzner token has 64 characters. */
const dummyToken = (text: string): string => text.padEnd(64, "-");

const everyStack = [
  {
    key: "hcloudToken",
    site: "vps",
    description: "With a VPS. API token of the Hetzner project, with write access.",
    dummy: dummyToken("dummy-token-of-an-offline-preview"),
  },
  {
    key: "hcloudCsiToken",
    site: "vps",
    description: "With a VPS. Second Hetzner token with write access, for the CSI driver.",
    dummy: dummyToken("dummy-token-of-an-offline-driver"),
  },
  {
    key: "proxmoxApiToken",
    site: "home",
    description: "With a VM. Proxmox API token: `user@realm!token=uuid`.",
    dummy: "dummy@pve!offline=00000000-0000-0000-0000-000000000000",
  },
  {
    key: "sealingCertificate",
    description: "Required. Certificate (PEM) that encrypts SealedSecrets.",
    file: "tls.crt",
    isGenerated: true,
    dummy: dummyPem("CERTIFICATE"),
  },
  {
    key: "sealingPrivateKey",
    description:
      "Required. Private keys (PEM) that decrypt SealedSecrets: that of the certificate, and any former ones.",
    file: "tls.key",
    isGenerated: true,
    dummy: dummyPem("PRIVATE KEY"),
  },
] as const;

const forBackups = [
  {
    key: "backupAccessKeyId",
    description: "For backups. S3 access key id with write access to the buckets.",
  },
  { key: "backupSecretKey", description: "For backups. S3 secret access key." },
] as const;

const forVault = [
  {
    key: "vaultTransitToken",
    description: "For `vault.unseal.by: transit`. Token that may use the transit key.",
  },
  { key: "vaultAwsAccessKeyId", description: "For `vault.unseal.by: awskms`. AWS access key id." },
  {
    key: "vaultAwsSecretAccessKey",
    description: "For `vault.unseal.by: awskms`. AWS secret access key.",
  },
  {
    key: "vaultGcpCredentials",
    description: "For `vault.unseal.by: gcpckms`. JSON key of a service account.",
    file: "account.json",
  },
  {
    key: "vaultAzureClientSecret",
    description: "For `vault.unseal.by: azurekeyvault`. Client secret.",
  },
  {
    key: "vaultPostgresUrl",
    description:
      "For `vault.storage.backend: postgresql`. `postgres://user:password@host:5432/database?sslmode=verify-full`.",
  },
  {
    key: "vaultOidcClientSecret",
    description: "For `vault.oidc`. Client secret at the identity provider.",
  },
] as const;

const forDns = [
  {
    key: "dnsToken",
    description:
      "For `dns.provider`. API token of Cloudflare, or the secret of the TSIG key in base64.",
    // Valid for both providers.
    dummy: "dummyTokenOfAnOfflinePreview",
  },
] as const;

/** The key of the relay's password among the secrets, also for `PlannedSecret.keys`. */
export const smtpPasswordKey = "smtpPassword";

const forSmtp = [
  { key: smtpPasswordKey, description: "For `smtp.username`. Password at the relay." },
] as const;

/** All secrets of the core. */
export const coreSecrets: readonly SecretSpec[] = [
  ...everyStack,
  ...forBackups,
  ...forVault,
  ...forDns,
  ...forSmtp,
];

type Group<Key extends string> = readonly (SecretSpec & { readonly key: Key })[];

const keysOf = <Key extends string>(group: Group<Key>): readonly Key[] =>
  group.map(({ key }) => key);

/** Secrets that every stack with both sites needs. */
export type SecretKey = (typeof everyStack)[number]["key"];
export const secretKeys = keysOf<SecretKey>(everyStack);

/** Secrets for backups, needed if the settings name a bucket. */
export type BackupSecretKey = (typeof forBackups)[number]["key"];
export const backupSecretKeys = keysOf<BackupSecretKey>(forBackups);

/** Secrets for Vault, needed depending on the section `vault`. */
export type VaultSecretKey = (typeof forVault)[number]["key"];
export const vaultSecretKeys = keysOf<VaultSecretKey>(forVault);

/** Keys of all secrets of the core. */
export const allSecretKeys: readonly string[] = keysOf(coreSecrets);

/** Whether a value of the stack file is encrypted. */
export const isEncrypted = (value: unknown): boolean =>
  isRecord(value) && Object.keys(value).length === 1 && typeof value["secure"] === "string";

/** Whether a setting names secrets of an application. An invalid value there may be the secret itself. */
export const holdsAppSecrets = ([section, , key]: readonly PropertyKey[]): boolean =>
  section === "apps" && (key === "secrets" || key === "pullSecret");
