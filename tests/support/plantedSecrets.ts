import {
  backupSecretKeys,
  type BackupSecretKey,
  secretKeys,
  type SecretKey,
  vaultSecretKeys,
  type VaultSecretKey,
} from "../../config/names/coreSecrets";
import { requiredSecrets } from "../../config/model/cluster/neededSecrets";
import type { Secret } from "./secretsSearch";
import fc from "./properties";
import { type Overrides, type SettingsInput, settings, settingsInput } from "./settings";

type Key = SecretKey | BackupSecretKey | VaultSecretKey;

export const allSecretKeys: readonly Key[] = [
  ...secretKeys,
  ...backupSecretKeys,
  ...vaultSecretKeys,
];

/** A unique secret that a test passes to the program and then searches for. */
export interface Planted {
  readonly text: string;
  /** A part of `text` without special characters, which a search finds after any escaping. */
  readonly core: string;
}

/** Ends with characters that JSON, YAML, URLs and shells escape differently. */
const planted: fc.Arbitrary<Planted> = fc
  .tuple(fc.uuid(), fc.string({ maxLength: 12 }), fc.constantFrom("", '"\\%&+/ é', "\nmore\n"))
  .map(([core, tail, end]) => ({ core, text: `${core}${tail}${end}` }));

/** Generates a different secret for each name. */
export const plantedFor = <Name extends string>(
  names: readonly Name[],
): fc.Arbitrary<Readonly<Record<Name, Planted>>> =>
  fc
    .uniqueArray(planted, {
      minLength: names.length,
      maxLength: names.length,
      selector: ({ core }) => core,
    })
    .map(
      (all) =>
        Object.fromEntries(names.map((name, index) => [name, all[index]])) as Record<Name, Planted>,
    );

/** The strings to search for: text and core of each secret. */
export const searchedFor = (secrets: Readonly<Record<string, Planted>>): readonly Secret[] =>
  Object.entries(secrets).flatMap(([name, { text, core }]) => [
    { name, text },
    { name, text: core },
  ]);

const bucket = { bucket: "backups", endpoint: "https://s3.example.net" };
const oidc = {
  issuer: "https://id.example.org",
  clientId: "vault",
  groups: { admin: ["owners"] },
};

/** Stack files that together require all secrets. */
export const stacksWithSecrets: Readonly<Record<string, Overrides<SettingsInput>>> = {
  "a static unseal key, OIDC and all backups": {
    cluster: {
      etcd: {
        snapshots: {
          ...bucket,
          recipients: ["age1dt2xh0uzrlrkp338a60xttpgx89cr4ydf9qanf3c9qsmvg0p65lsxk0tj5"],
        },
      },
    },
    dns: { backup: bucket },
    vault: { oidc, snapshots: bucket, unseal: { by: "static", keyNumber: 2 } },
  },
  "a transit seal": {
    vault: {
      unseal: {
        by: "transit",
        address: "https://keys.example.org",
        keyName: "hybrid",
        keyNumber: 2,
      },
      formerUnseal: { by: "static" },
    },
  },
  "AWS KMS": {
    vault: { flavor: "vault", unseal: { by: "awskms", region: "us-west-2", kmsKeyId: "key" } },
  },
  "Google Cloud KMS": {
    vault: {
      unseal: { by: "gcpckms", project: "p", region: "global", keyRing: "r", cryptoKey: "k" },
    },
  },
  "Azure Key Vault": {
    vault: {
      unseal: {
        by: "azurekeyvault",
        tenantId: "00000000-0000-0000-0000-000000000001",
        clientId: "00000000-0000-0000-0000-000000000002",
        vaultName: "hybrid",
        keyName: "unseal",
      },
    },
  },
  "PostgreSQL and Shamir unseal keys": {
    vault: { storage: { backend: "postgresql" }, unseal: { by: "shamir" } },
  },
};

/** The keys of the secrets that a stack file requires. */
export function requiredSecretKeys(overrides: Overrides<SettingsInput>): readonly Key[] {
  const { backup, vault } = requiredSecrets(settings(overrides));
  return [...secretKeys, ...(backup ? backupSecretKeys : []), ...vault];
}

/** The sections of a stack file by their key, such as `hybrid:vault`. */
export const stackSections = (
  overrides: Overrides<SettingsInput>,
): Readonly<Record<string, unknown>> =>
  Object.fromEntries(
    Object.entries(settingsInput(overrides)).map(([key, value]) => [`hybrid:${key}`, value]),
  );
