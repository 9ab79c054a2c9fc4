import { charts } from "../../catalog";
import type { Settings } from "../../config/sections/settings";
import { vaultRedirectUris, vaultRoles } from "../../config/sections/vault";
import { type Flavor, vaultServerCount } from "./flavors";
import {
  accounts,
  breakGlassMount,
  externalSecretsAccounts,
  namespaceRole,
  servicesMount,
  tokenAudience,
  vaultNamespace,
} from "./names";
import {
  namespacePolicyText,
  namespaceTokens,
  oidcMethod,
  type PolicyName,
  policyNames,
  policyText,
} from "./policies";

/** An idempotent request to the Vault API. */
export interface ConfigurationStep {
  /** The default is a write. Deleting a missing path succeeds. */
  readonly verb?: "delete";
  readonly path: string;
  readonly body: Readonly<Record<string, unknown>>;
  /** Skips the step if reading the path `list` returns the field `entry`. */
  readonly unless?: { readonly list: string; readonly entry: string };
  /** The step enables the job's own login, so the first run needs the root token for it. */
  readonly usesRootToken?: true;
  /** Reads a field of the body from a file of the Secret that is mounted in the job. */
  readonly secretField?: { readonly field: string; readonly file: string };
}

type VaultSettings = Settings["vault"];

const minutes = (count: number): number => count * 60;

interface Account {
  readonly name: string;
  readonly namespace: string;
  readonly policy: PolicyName;
}

const configurationAccount: Account = {
  name: accounts.configuration,
  namespace: vaultNamespace,
  policy: "configuration",
};
/** The other service accounts that log in to Vault. */
const otherAccounts: readonly Account[] = [
  { name: accounts.snapshot, namespace: vaultNamespace, policy: "snapshot" },
  { name: accounts.admin, namespace: vaultNamespace, policy: "admin" },
  {
    name: externalSecretsAccounts.reader,
    namespace: charts.externalSecrets.namespace,
    policy: "reader",
  },
  {
    name: externalSecretsAccounts.seeder,
    namespace: charts.externalSecrets.namespace,
    policy: "seeder",
  },
];

const enable = (kind: "auth" | "mounts" | "audit", name: string, body: object) => ({
  path: `sys/${kind}/${name}`,
  body: { ...body },
  unless: { list: `sys/${kind}`, entry: `${name}/` },
});

const policy = (name: PolicyName): ConfigurationStep => ({
  path: `sys/policies/acl/${name}`,
  body: { policy: policyText(name) },
});

const kubernetesRole = ({ name, namespace, policy: policyName }: Account): ConfigurationStep => ({
  path: `auth/kubernetes/role/${policyName}`,
  body: {
    bound_service_account_names: [name],
    bound_service_account_namespaces: [namespace],
    token_policies: [policyName],
    token_ttl: minutes(15),
    token_max_ttl: minutes(60),
  },
});

export const redirectUris = vaultRedirectUris;

const isKeycloak = (issuer: string): boolean =>
  /^(\/auth)?\/realms\//.test(new URL(issuer).pathname);

/**
 * Scopes that add the groups claim to a token. Keycloak rejects unknown scopes, and a mapper of its
 * client adds the claim to every token. authentik adds the claim with `profile` and ignores unknown
 * scopes. Other providers name the scope like the claim.
 */
function defaultScopes(issuer: string, groupsClaim: string): readonly string[] {
  if (isKeycloak(issuer)) return ["profile"];
  const isAuthentik = new URL(issuer).pathname.startsWith("/application/o/");
  return [...(isAuthentik ? ["profile"] : []), groupsClaim];
}

const remove = (path: string): ConfigurationStep => ({ verb: "delete", path, body: {} });

/** The OIDC role of a policy, for users in one of these groups. */
function oidcRole(
  name: PolicyName,
  groups: readonly string[],
  { issuer, groupsClaim, scopes }: NonNullable<VaultSettings["oidc"]>,
): readonly ConfigurationStep[] {
  const path = `auth/oidc/role/${name}`;
  const body = {
    role_type: "oidc",
    user_claim: "sub",
    groups_claim: groupsClaim,
    bound_claims: { [groupsClaim]: groups },
    allowed_redirect_uris: redirectUris,
    token_policies: [name],
    token_ttl: minutes(60),
    token_max_ttl: minutes(8 * 60),
  };
  const withScopes = { ...body, oidc_scopes: scopes ?? defaultScopes(issuer, groupsClaim) };
  if (scopes !== undefined || !isKeycloak(issuer)) return [{ path, body: withScopes }];
  // An existing role keeps its scopes, because Keycloak may need an optional client scope in the request.
  return [
    { path, body: withScopes, unless: { list: path, entry: "oidc_scopes" } },
    { path, body },
  ];
}

/** The file with the client secret, in the Secret that a job mounts. */
export const oidcSecretFile = "vaultOidcClientSecret";

/** Configures the OIDC login of the stack file, and deletes roles that it no longer contains. */
export function oidcSteps(
  flavor: Flavor,
  oidc: VaultSettings["oidc"],
  roots: string | undefined,
  /** Whether the steps fail until the provider responds. With Vault, they always do. */
  needsProvider = false,
): readonly ConfigurationStep[] {
  if (oidc === undefined) return [remove(oidcMethod)];
  const { issuer, clientId, groups } = oidc;
  const roles = vaultRoles.flatMap((name) => {
    const groupNames = groups[name];
    return groupNames === undefined ? [] : [[name, groupNames] as const];
  });
  return [
    enable("auth", "oidc", { type: "oidc" }),
    {
      path: "auth/oidc/config",
      body: {
        oidc_discovery_url: issuer,
        ...(roots !== undefined && { oidc_discovery_ca_pem: roots }),
        oidc_client_id: clientId,
        default_role: roles.at(-1)?.[0],
        // The identity provider may get its secrets from Vault and start later. Only OpenBao can skip the
        // check.
        ...(flavor.name === "openbao" && !needsProvider && { skip_jwks_validation: true }),
      },
      secretField: { field: "oidc_client_secret", file: oidcSecretFile },
    },
    ...roles.flatMap(([name, groupNames]) => oidcRole(name, groupNames, oidc)),
    ...vaultRoles
      .filter((name) => groups[name] === undefined)
      .map((name) => remove(`auth/oidc/role/${name}`)),
  ];
}

/** The login of the pods that mount secrets. */
const namespaceSteps: readonly ConfigurationStep[] = [
  {
    path: `sys/policies/acl/${namespaceRole}`,
    body: { policy: namespacePolicyText(servicesMount, "service_account_namespace") },
  },
  {
    path: `auth/kubernetes/role/${namespaceRole}`,
    body: {
      bound_service_account_names: ["*"],
      bound_service_account_namespaces: ["*"],
      audience: tokenAudience,
      token_policies: [namespaceRole],
      token_ttl: minutes(15),
      ...namespaceTokens,
    },
  },
];

/** Removes failed servers from the Raft cluster after a day, but keeps at least three. */
const autopilot: ConfigurationStep = {
  path: "sys/storage/raft/autopilot/configuration",
  body: {
    cleanup_dead_servers: true,
    dead_server_last_contact_threshold: "24h",
    last_contact_threshold: "10s",
    min_quorum: vaultServerCount,
    server_stabilization_time: "10s",
  },
};

/** Requests that configure an unsealed Vault, in this order. */
export function configurationSteps(
  flavor: Flavor,
  { storage, oidc, csi }: Pick<VaultSettings, "storage" | "oidc" | "csi">,
  /** Roots of the identity provider's certificate, if they are not public. */
  oidcRoots?: string,
  /** Whether another job configures the OIDC login. */
  hasLoginJob = false,
): readonly ConfigurationStep[] {
  const rootSteps: readonly ConfigurationStep[] = [
    // First, so that the audit log contains all other steps.
    ...(flavor.name === "vault"
      ? [enable("audit", "stdout", { type: "file", options: { file_path: "stdout" } })]
      : []),
    enable("auth", "kubernetes", { type: "kubernetes" }),
    {
      path: "auth/kubernetes/config",
      body: { kubernetes_host: "https://kubernetes.default.svc" },
    },
    policy("configuration"),
    kubernetesRole(configurationAccount),
    enable("mounts", breakGlassMount, { type: "kv", options: { version: "1" } }),
  ];
  return [
    ...rootSteps.map((step) => ({ ...step, usesRootToken: true as const })),
    ...policyNames.filter((name) => name !== "configuration").map(policy),
    ...otherAccounts.map(kubernetesRole),
    enable("mounts", servicesMount, { type: "kv", options: { version: "2" } }),
    ...(csi === true ? namespaceSteps : []),
    ...(storage.backend === "raft" ? [autopilot] : []),
    ...(hasLoginJob ? [] : oidcSteps(flavor, oidc, oidcRoots)),
  ];
}
