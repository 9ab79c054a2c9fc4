import { createPublicKey } from "node:crypto";
import { charts } from "../../catalog";
import { canonicalRoots } from "../../config/model/network/trustedRoots";
import type { Settings } from "../../config/sections/settings";
import { kubePrismUrl } from "../talosNode/machineConfig/cluster";
import { flavors } from "./flavors";
import { externalSecretsAccounts, namespaceRole, servicesMount, tokenAudience } from "./names";
import { accessorMark, namespacePolicyText, namespaceTokens, policyText } from "./policies";

/* An OpenBao outside the cluster. It verifies tokens with the cluster's public key, so it needs no way to the API server. */

/** An external OpenBao, as its clients need it. */
export interface ExternalVault {
  readonly url: string;
  /** In PEM; undefined if the public roots apply. */
  readonly roots: string | undefined;
  readonly mount: string;
  /** Mount path of the cluster's JWT login, and the prefix of its policies. */
  readonly login: string;
}

type VaultSettings = Pick<Settings, "vault"> & {
  readonly cluster?: Pick<Settings["cluster"], "name">;
};

/** Undefined if Vault runs in the cluster. */
export const externalVaultOf = ({
  vault: { external },
  cluster,
}: VaultSettings): ExternalVault | undefined =>
  external && {
    url: external.url.replace(/\/+$/, ""),
    roots: canonicalRoots(external.ca),
    mount: external.mount,
    login: `hybrid-${cluster?.name ?? "cluster"}`,
  };

/** The KV mount with the entries of the services. */
export const servicesMountOf = ({ external }: Settings["vault"]): string =>
  external?.mount ?? servicesMount;

/** The public key for the tokens of service accounts in PEM, from the private key as Talos stores it. */
export const serviceAccountPublicKey = (base64: string): string =>
  createPublicKey(Buffer.from(base64, "base64")).export({ type: "spki", format: "pem" });

/**
 * The shell script that configures an external OpenBao for this cluster. It contains no secret.
 *
 * @param publicKey from `serviceAccountPublicKey`
 */
export function setupScript(
  { mount, login }: ExternalVault,
  flavor: Settings["vault"]["flavor"],
  publicKey: string,
): string {
  const { binary, variablePrefix } = flavors[flavor];
  const role = (name: string, policy: string, fields: object): string => {
    const body = {
      role_type: "jwt",
      user_claim: "sub",
      bound_audiences: [tokenAudience],
      token_policies: [`${login}-${name}`],
      token_ttl: "15m",
      token_max_ttl: "1h",
      ...fields,
    };
    return `${binary} policy write ${login}-${name} - <<POLICY
${policy.trimEnd()}
POLICY
${binary} write auth/${login}/role/${name} - <<'ROLE'
${JSON.stringify(body, undefined, 2)}
ROLE`;
  };
  const ofStore = (name: keyof typeof externalSecretsAccounts): string =>
    role(name, policyText(name, mount), {
      bound_subject: `system:serviceaccount:${charts.externalSecrets.namespace}:${externalSecretsAccounts[name]}`,
    });
  const ownEntry = namespacePolicyText(mount, "namespace").replace(accessorMark, "$accessor");
  return `#!/bin/sh
# Run it with ${variablePrefix}_ADDR and the ${variablePrefix}_TOKEN of an administrator. You can run it again.
# The cluster can then read and write every entry of the mount ${mount}.
set -eu

${binary} read sys/mounts/${mount} >/dev/null 2>&1 || ${binary} secrets enable -path=${mount} -version=2 kv
if ! ${binary} read -field=options sys/mounts/${mount} | grep -q version:2; then
  echo "${mount}: expected a KV mount of version 2. Fix: set hybrid:vault.external.mount to another name" >&2
  exit 1
fi

${binary} read sys/auth/${login} >/dev/null 2>&1 || ${binary} auth enable -path=${login} jwt
${binary} write auth/${login}/config bound_issuer=${kubePrismUrl} \\
  jwt_supported_algs=RS256,ES256 jwt_validation_pubkeys=- <<'KEY'
${publicKey.trimEnd()}
KEY

# External Secrets copies entries to Secrets, and creates those with generated values.
${ofStore("reader")}
${ofStore("seeder")}

# A service account reads the entry that has the name of its namespace.
accessor=$(${binary} read -field=accessor sys/auth/${login})
${role(namespaceRole, ownEntry, { claim_mappings: { "/kubernetes.io/namespace": "namespace" }, ...namespaceTokens })}
`;
}
