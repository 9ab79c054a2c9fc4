import { z } from "zod";
import { rootKeys } from "./values/rootKeys";
import { dnsLabel, httpsUrl } from "./values/formats";
import { backupSchedules, ownBuckets } from "./backup";
import { bucket } from "./bucket";

/** Vault policies for users. `components/vault/policies.ts` defines them. */
export const vaultRoles = ["admin", "editor", "viewer"] as const;

/** OIDC redirect URIs of the Vault CLI, and of the web UI through `kubectl port-forward`. */
export const vaultRedirectUris = [
  "http://localhost:8250/oidc/callback",
  "https://localhost:8200/ui/vault/auth/oidc/oidc/callback",
] as const;

const storage = z.discriminatedUnion("backend", [
  z.strictObject({
    backend: z.literal("raft").describe("Each pod stores all data on a local-path volume."),
    sizeGiB: z
      .int()
      .min(1)
      .max(10)
      .default(10)
      .describe("Disk of one Vault pod, part of the localPathGiB of its node."),
    performanceMultiplier: z
      .int()
      .min(1)
      .max(10)
      .default(3)
      .describe(
        "Raft timing: minimum number of seconds until followers detect the loss of the leader. 1 suits a single data centre.",
      ),
  }),
  z.strictObject({
    backend: z
      .literal("postgresql")
      .describe(
        "An external PostgreSQL; its URL is the secret `vaultPostgresUrl`. Vault is unavailable while the database is down. The program does not back it up.",
      ),
    table: z
      .string()
      .regex(/^[a-z_][a-z0-9_]{0,62}$/, "the name of a table such as 'vault_kv_store'")
      .default("vault_kv_store")
      .describe(
        "Table in the database. OpenBao creates it. For Vault, create it before the deployment.",
      ),
  }),
]);

const staticKey = z.strictObject({
  by: z
    .literal("static")
    .describe("A key that `hybrid` creates and keeps in its state. Only OpenBao supports it."),
});
const transit = z.strictObject({
  by: z
    .literal("transit")
    .describe(
      "The transit engine of an external Vault or OpenBao. The secret is `vaultTransitToken`.",
    ),
  address: httpsUrl.describe("URL of a Vault or OpenBao outside this cluster."),
  keyName: dnsLabel.describe("Name of the transit key."),
  mountPath: dnsLabel.default("transit").describe("Mount path of the transit engine."),
});
const awskms = z.strictObject({
  by: z
    .literal("awskms")
    .describe(
      "A key of AWS KMS. The secrets are `vaultAwsAccessKeyId` and `vaultAwsSecretAccessKey`.",
    ),
  region: dnsLabel.describe("AWS region of the key."),
  kmsKeyId: z.string().min(1).describe("Id of the AWS KMS key."),
});
const gcpckms = z.strictObject({
  by: z
    .literal("gcpckms")
    .describe(
      "A key of Google Cloud KMS. The secret is `vaultGcpCredentials`, the JSON of a service account.",
    ),
  project: z.string().min(1).describe("Google Cloud project."),
  region: z.string().min(1).describe("Location of the key ring."),
  keyRing: z.string().min(1).describe("Name of the key ring."),
  cryptoKey: z.string().min(1).describe("Name of the key in that ring."),
});
const azurekeyvault = z.strictObject({
  by: z
    .literal("azurekeyvault")
    .describe("A key of Azure Key Vault. The secret is `vaultAzureClientSecret`."),
  tenantId: z.guid("a tenant id (GUID)").describe("Tenant id."),
  clientId: z.guid("a client id (GUID)").describe("Client id of the application."),
  vaultName: z.string().min(1).describe("Name of the key vault."),
  keyName: z.string().min(1).describe("Name of the key."),
});

const unsealKeys = {
  keyNumber: z
    .int()
    .min(1)
    .max(99)
    .default(1)
    .describe(
      "Number of the newest unseal key. Raise it by one to rotate the key. Keep it when you change the unseal method: a snapshot needs the key with which it was taken.",
    ),
};

/** The unseal method of a starting pod. */
const unseal = z.discriminatedUnion("by", [
  staticKey.extend(unsealKeys),
  transit.extend(unsealKeys),
  awskms.extend(unsealKeys),
  gcpckms.extend(unsealKeys),
  azurekeyvault.extend(unsealKeys),
  z.strictObject({
    by: z.literal("shamir").describe("Key shares that people enter after each start of a pod."),
    ...unsealKeys,
  }),
]);

/** Previous unseal methods. A migration from `shamir` needs no setting. */
const formerUnseal = z.discriminatedUnion("by", [
  staticKey,
  transit,
  awskms,
  gcpckms,
  azurekeyvault,
]);

const groupNames = z.array(z.string().min(1)).min(1);

/** Login through an identity provider. The secret is `vaultOidcClientSecret`. */
const oidc = z.strictObject({
  issuer: httpsUrl.describe("Issuer URL. `/.well-known/openid-configuration` is below it."),
  clientId: z.string().min(1).describe("Client id of Vault at the identity provider."),
  groupsClaim: z
    .string()
    .min(1)
    .default("groups")
    .describe("Claim of the token that lists the groups of a user."),
  scopes: z
    .array(
      z.string().regex(/^[\x21\x23-\x5B\x5D-\x7E]+$/, "a scope without spaces such as 'profile'"),
    )
    .min(1)
    .optional()
    .describe(
      "Scopes to request in addition to `openid`. Default: `profile` for Keycloak, `profile` and the claim's name for authentik, the claim's name for other providers.",
    ),
  groups: z
    .strictObject({
      admin: groupNames.optional().describe("Groups with full access except for the root token."),
      editor: groupNames.optional().describe("Groups that read and write secrets."),
      viewer: groupNames
        .optional()
        .describe("Groups that list secrets, but cannot read their values."),
    } satisfies Record<(typeof vaultRoles)[number], z.ZodType>)
    .describe(
      "Groups of the identity provider by policy, at least one. A login that names no role gets the least privileged policy.",
    ),
});

const external = z.strictObject({
  url: httpsUrl.describe("Its address, such as `https://bao.example.org:8200`."),
  ...rootKeys,
  mount: dnsLabel
    .default("services")
    .describe("Its KV mount for this cluster, which can read and write every secret there."),
});

/** Vault, and the operator that copies its secrets into the cluster. */
export const vaultSchema = z.strictObject({
  flavor: z
    .enum(["openbao", "vault"])
    .default("openbao")
    .describe(
      "`openbao` unseals itself with a key that `hybrid` creates. `vault` needs an external key service for that.",
    ),
  memoryMiB: z.int().min(128).default(384).describe("Memory of one Vault pod."),
  storage: storage.prefault({ backend: "raft" }).describe("Where Vault keeps its data."),
  unseal: unseal.prefault({ by: "static" }).describe("How a pod unseals when it starts."),
  formerUnseal: formerUnseal
    .optional()
    .describe(
      "The previous unseal method, only while Vault migrates to another one. While it is set, pods do not unseal themselves.",
    ),
  oidc: oidc
    .optional()
    .describe("Login through an identity provider. Default: that of `hybrid:login`."),
  snapshots: bucket({ prefix: ownBuckets.vault.prefix, cron: backupSchedules.vault })
    .optional()
    .describe("Nightly Raft snapshots in a bucket. Default: that of `hybrid:backup`."),
  csi: z
    .boolean()
    .optional()
    .describe(
      "Installs the Secrets Store CSI driver on every node, for `secretFiles` of applications (docs/applications/secrets.md). Default: false.",
    ),
  external: external
    .optional()
    .describe(
      "An OpenBao or Vault outside the cluster, in place of the cluster's own (docs/applications/secrets.md). `memoryMiB`, `storage` and `unseal` then have no effect. Default: none.",
    ),
  refresh: z
    .strictObject({
      apiKeySeconds: z
        .int()
        .min(10)
        .max(3_600)
        .default(60)
        .describe("Refresh interval of API keys. A revoked key works at most that long."),
      otherHours: z
        .int()
        .min(1)
        .max(8_760)
        .default(8_760)
        .describe("Refresh interval of all other secrets."),
    })
    .prefault({})
    .describe("How often External Secrets reads the secrets from Vault again."),
});
