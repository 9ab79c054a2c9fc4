import { type HclBody, hcl } from "./hcl";
import { servicesMount } from "./names";

type Capability = "create" | "read" | "update" | "patch" | "delete" | "list" | "sudo";

/** Capabilities by path. All other paths are denied. */
type Policy = Readonly<Record<string, readonly Capability[]>>;

const all = ["create", "read", "update", "patch", "delete", "list"] as const;

/** API path that enables and disables the OIDC login. */
export const oidcMethod = "sys/auth/oidc";

/** All Vault policies by name. */
export const policies = {
  /** For External Secrets: reads entries by name, but cannot list them. */
  reader: { [`${servicesMount}/data/*`]: ["read"] },
  /**
   * For External Secrets: creates entries with generated values. It needs `update`, because it writes its
   * ownership metadata before the value.
   */
  seeder: {
    [`${servicesMount}/data/*`]: ["create", "read", "update"],
    [`${servicesMount}/metadata/*`]: ["create", "read", "update"],
  },
  snapshot: { "sys/storage/raft/snapshot": ["read"] },
  /** For the initialization job only: write access to policies allows privilege escalation. */
  configuration: {
    "sys/mounts": ["read"],
    "sys/mounts/*": ["create", "read", "update"],
    "sys/auth": ["read"],
    "sys/auth/*": ["create", "read", "update", "sudo"],
    [oidcMethod]: ["create", "read", "update", "delete", "sudo"],
    "sys/audit": ["read", "sudo"],
    "sys/audit/*": ["create", "read", "update", "sudo"],
    "sys/policies/acl/*": ["create", "read", "update"],
    "sys/storage/raft/autopilot/configuration": ["read", "update"],
    "auth/kubernetes/config": ["create", "read", "update"],
    "auth/kubernetes/role/*": ["create", "read", "update"],
    "auth/oidc/config": ["create", "read", "update"],
    "auth/oidc/role/*": ["create", "read", "update", "delete"],
  },
  /**
   * For Vault administrators: all rights of the root token, but with a short-lived token that names the
   * user in the audit log.
   */
  admin: { "*": [...all, "sudo"] },
  /** For developers: reads and writes the secrets of services, but not Vault's configuration. */
  editor: {
    [`${servicesMount}/data/*`]: all,
    [`${servicesMount}/metadata/*`]: ["read", "list", "delete"],
    [`${servicesMount}/delete/*`]: ["update"],
    [`${servicesMount}/undelete/*`]: ["update"],
    [`${servicesMount}/destroy/*`]: ["update"],
  },
  /** Lists the secrets of services without their values. */
  viewer: { [`${servicesMount}/metadata/*`]: ["read", "list"], "sys/health": ["read"] },
} as const satisfies Record<string, Policy>;

export type PolicyName = keyof typeof policies;
export const policyNames = Object.keys(policies) as readonly PolicyName[];

const document = (policy: Policy): HclBody => ({
  blocks: Object.entries(policy).map(([path, capabilities]) => ({
    type: "path",
    labels: [path],
    body: { attributes: { capabilities } },
  })),
});

/** A policy in HCL. @param mount in place of `servicesMount` */
export const policyText = (name: PolicyName, mount: string = servicesMount): string =>
  hcl(document(policies[name])).replaceAll(`"${servicesMount}/`, `"${mount}/`);

/** Stands for the accessor of a login, which Vault generates. */
export const accessorMark = "@accessor@";

/**
 * The policy of `namespaceRole`, with `accessorMark`. `hcl` rejects its template.
 *
 * @param field of the login's metadata that has the namespace
 */
export const namespacePolicyText = (mount: string, field: string): string =>
  `path "${mount}/data/{{identity.entity.aliases.${accessorMark}.metadata.${field}}}" {\n  capabilities = ["read"]\n}\n`;

/** Any pod can get such a token, so Vault stores none, and none can write to a cubbyhole. */
export const namespaceTokens = { token_type: "batch", token_no_default_policy: true } as const;
