/*
 * Names, labels and ports that Vault and its clients share. Never change them: objects with these names
 * hold data, and network policies select pods by these labels.
 */

/** Namespace of the Vault servers, also with OpenBao. */
export const vaultNamespace = "vault";
export const apiPort = 8200;
export const clusterPort = 8201;

/** Label of pods in the namespace that may connect to Vault. */
export const vaultClientLabel = { "hybrid.cluster/vault-client": "true" } as const;

/** KV mount with one entry for each service. */
export const servicesMount = "services";
/** Role and policy with which any service account reads the entry that has the name of its namespace. */
export const namespaceRole = "namespace";
/** Audience of the tokens for that role, and for an external OpenBao. The API server rejects them. */
export const tokenAudience = "vault";
/** KV mount with the recovery key. Only the policy `admin` can read it. */
export const breakGlassMount = "break-glass";

/** Service accounts that log in to Vault. Each has its own Vault policy. */
export const accounts = {
  /** Configures mounts, policies and logins. */
  configuration: "vault-configuration",
  /** Takes snapshots. */
  snapshot: "vault-snapshot",
  /** For cluster administrators when no other login works. */
  admin: "vault-admin",
} as const;

/** Service accounts in the namespace of External Secrets that log in to Vault. */
export const externalSecretsAccounts = {
  /** Copies entries to Kubernetes Secrets. */
  reader: "vault-reader",
  /** Writes generated values to entries that do not exist yet. */
  seeder: "vault-seeder",
} as const;
