import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { type CoreLogin, coreLoginOf } from "../../config/model/plans/coreLogin";
import { placementOf } from "../../config/model/nodes/placement";
import type { Settings } from "../../config/sections/settings";
import { clientSecretIn } from "../plans/components/clientSecret";
import type { SharedSecret } from "../plans/components/context";
import { openDigest } from "../../components/shared/workloads/configHash";
import {
  type ConfigurationStep,
  oidcSecretFile,
  oidcSteps,
} from "../../components/vault/configurationSteps";
import { type Flavor, flavors } from "../../components/vault/flavors";
import {
  accountTokenFile,
  jobDirectories,
  jobSpec,
} from "../../components/vault/initializationJob";
import { digestOf, laterStepsFiles } from "../../components/vault/initializationScript";
import { vaultNamespace } from "../../components/vault/names";

/** The steps that let the administrators of a login into Vault. */
function loginSteps(flavor: Flavor, login: CoreLogin): readonly ConfigurationStep[] {
  const { issuer, clientId, groupsClaim, groups, roots } = login;
  const scopes = login.scopes.filter((scope) => scope !== "openid");
  const oidc = { issuer, clientId, groupsClaim, scopes, groups: { admin: [...groups] } };
  return oidcSteps(flavor, oidc, roots, true);
}

/**
 * Creates the job that connects Vault to the login of a feature, if there is one. No run waits for the job: Vault
 * needs the provider's name and certificate, which come after the first deployment.
 *
 * @param opts depends on Vault and on the feature
 */
export function createLoginJob(
  name: string,
  settings: Settings,
  featureSecrets: readonly SharedSecret[],
  opts: Omit<pulumi.ComponentResourceOptions, "dependsOn"> & {
    readonly dependsOn: readonly pulumi.Resource[];
  },
): void {
  const login = coreLoginOf(settings, "vault");
  if (login === undefined) return;
  const flavor: Flavor = flavors[settings.vault.flavor];
  const clientSecret = clientSecretIn(featureSecrets, vaultNamespace, login);
  const files = laterStepsFiles({
    flavor,
    steps: loginSteps(flavor, login),
    directories: jobDirectories,
    accountTokenFile,
  });
  const metadata = { name: `vault-login-${digestOf(files)}`, namespace: vaultNamespace };
  const parent = new pulumi.ComponentResource(
    "hybrid:secrets:VaultLogin",
    name,
    {},
    { ...opts, dependsOn: [...opts.dependsOn] },
  );
  const after = (...dependsOn: pulumi.Resource[]) => ({
    parent,
    dependsOn: [...opts.dependsOn, ...dependsOn],
  });
  const configMap = new k8s.core.v1.ConfigMap(`${name}-files`, { metadata, data: files }, after());
  const secret = new k8s.core.v1.Secret(
    `${name}-client`,
    {
      metadata: { ...metadata, name: login.secret.name },
      stringData: { [oidcSecretFile]: clientSecret },
    },
    after(),
  );
  const stepSecret = { name: login.secret.name, digest: openDigest(clientSecret) };
  new k8s.batch.v1.Job(
    `${name}-job`,
    {
      metadata: { ...metadata, annotations: { "pulumi.com/skipAwait": "true" } },
      spec: jobSpec({ flavor, stepSecret, placement: placementOf(settings) }, metadata.name, {
        "app.kubernetes.io/name": "vault-login",
      }),
    },
    after(configMap, secret),
  );
}
