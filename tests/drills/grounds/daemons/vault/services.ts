import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { charts } from "../../../../../catalog";
import { redirectUris } from "../../../../../components/vault/configurationSteps";
import { accountTokenFile } from "../../../../../components/vault/initializationJob";
import { accounts, externalSecretsAccounts } from "../../../../../components/vault/names";
import type { ControlPlane } from "../../../../../lab/controlPlane/controlPlane";
import { programOf } from "../prerequisites";
import { Daemon, drillAddress, type Host } from "../segment";
import { Service } from "../service";
import { at, directory, externalVault, flavor, groups, runStep, sealToken } from "./configuration";

export const externalVaultEnvironment = {
  VAULT_ADDR: externalVault.url,
  VAULT_CACERT: at("external-tls", "ca.crt"),
  VAULT_TOKEN: "root",
  KEY: "hybrid",
};
export const oidcProvider = "identity/oidc/provider/default";

/** Creates the transit key, and an OIDC user for each group with the name of the group. */
const externalVaultSetup = `
until bao token lookup >/dev/null 2>&1; do sleep 0.2; done
bao secrets enable transit
bao write -force transit/keys/$KEY
bao policy write seal - <<POLICY
path "transit/encrypt/$KEY" { capabilities = ["update"] }
path "transit/decrypt/$KEY" { capabilities = ["update"] }
POLICY
bao token create -id=${sealToken} -orphan -policy=seal -period=24h

bao auth enable userpass
accessor=$(bao read -field=accessor sys/auth/userpass)
echo 'path "${oidcProvider}/authorize" { capabilities = ["read"] }' | bao policy write user -
for group in ${Object.values(groups).join(" ")}; do
  bao write auth/userpass/users/$group password=$group token_policies=user
done
bao write identity/oidc/scope/groups \\
  template="{\\"groups\\": [{{identity.entity.aliases.$accessor.name}}]}"
bao write identity/oidc/client/hybrid assignments=allow_all redirect_uris=${redirectUris.join()}
bao write ${oidcProvider} \\
  allowed_client_ids='*' scopes_supported=groups issuer=${externalVault.url}
`;

/** Creates a certificate that is its own CA, in the files that cert-manager mounts. */
export async function selfSign(folder: string, names: readonly string[]): Promise<void> {
  await runStep(`
    mkdir ${folder}
    cd ${folder}
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${path.basename(folder)} \
      -addext subjectAltName=${names.map((name) => `DNS:${name}`).join()} -keyout tls.key -out tls.crt
    cp tls.crt ca.crt`);
}

/** Starts the Vault that unseals the others. @returns the credentials of their OIDC client */
export async function startExternalVault(host: Host) {
  await selfSign(at("external-tls"), [externalVault.host]);
  // OpenBao's own certificate for development has no further names.
  const listener = `listener "tcp" {
    address = "0.0.0.0:8200"
    tls_cert_file = "${at("external-tls", "tls.crt")}"
    tls_key_file = "${at("external-tls", "tls.key")}"
  }`;
  writeFileSync(at("external.hcl"), listener);
  const options = [
    "-dev",
    "-dev-listen-address=127.0.0.1:8300",
    `-config=${at("external.hcl")}`,
    "-dev-root-token-id=root",
  ];
  const command = [programOf(flavor.binary), "server", ...options];
  Daemon.start(host, command, at("external.log"), { HOME: directory });
  await runStep(externalVaultSetup, externalVaultEnvironment);
  const read = (field: string): Promise<string> =>
    runStep(`bao read -field=${field} identity/oidc/client/hybrid`, externalVaultEnvironment);
  return { clientId: await read("client_id"), clientSecret: await read("client_secret") };
}

const externalSecretsNamespace = charts.externalSecrets.namespace;
const namespaceOf = new Map<string, string>([
  ...["vault", ...Object.values(accounts)].map((name) => [name, "vault"] as const),
  ...Object.values(externalSecretsAccounts).map(
    (name) => [name, externalSecretsNamespace] as const,
  ),
]);

/** Gives an API server the program's service accounts. @returns a function that issues their tokens */
export async function connectKubernetes({
  adminKubeconfig,
  ports,
}: ControlPlane): Promise<(account: string) => Promise<string>> {
  await Service.open(drillAddress, 443, "127.0.0.1", ports.api);
  const kubectl = (command: string): Promise<string> =>
    runStep(`kubectl ${command}`, { KUBECONFIG: adminKubeconfig });
  for (const name of new Set(namespaceOf.values())) await kubectl(`create namespace ${name}`);
  for (const [name, namespace] of namespaceOf) {
    await kubectl(`create serviceaccount ${name} --namespace=${namespace}`);
  }
  // The chart does the same: Vault verifies the tokens of its clients with the TokenReview API.
  const binding = "--clusterrole=system:auth-delegator --serviceaccount=vault:vault";
  await kubectl(`create clusterrolebinding vault-server-binding ${binding}`);
  const issueToken = (account: string): Promise<string> =>
    kubectl(`create token ${account} --namespace=${namespaceOf.get(account) ?? ""}`);
  const mounted = path.dirname(accountTokenFile);
  mkdirSync(mounted, { recursive: true });
  writeFileSync(accountTokenFile, await issueToken("vault"));
  const field = "'{.clusters[0].cluster.certificate-authority-data}'";
  const authority = await kubectl(`config view --raw --output=jsonpath=${field} | base64 -d`);
  writeFileSync(path.join(mounted, "ca.crt"), authority);
  return issueToken;
}
