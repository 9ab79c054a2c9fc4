import type * as pulumi from "@pulumi/pulumi";
import { modelKeySecret } from "../../config/planning/appSecrets";
import type { Settings } from "../../config/schema";
import { operatorObject } from "../platform/operatorObject";
import {
  createGeneratedSecret,
  createServiceSecret,
  externalSecretsApi,
  externalSecretSpec,
} from "../secrets/serviceSecret";
import { defaultKeyNames, inferenceNamespace, keySecrets, oauth2Secret } from "./names";
import type { Proxy } from "./proxyFiles";

/**
 * Creates the Secrets that the proxy authenticates clients with: API keys, or the OIDC credentials of
 * oauth2-proxy.
 *
 * The deployment does not wait for them, because a person may have to enter the OIDC credentials or
 * unseal Vault. The proxy starts once its Secrets exist.
 */
export function createClientSecrets(
  name: string,
  { kind }: Proxy,
  refresh: Settings["vault"]["refresh"],
  opts: pulumi.CustomResourceOptions,
): readonly pulumi.Resource[] {
  const shared = {
    namespace: inferenceNamespace,
    secretClass: "apiKey",
    refresh,
    skipAwait: true,
  } as const;
  if (kind === "oauth2-proxy") {
    return [createServiceSecret(`${name}-oauth2`, { ...shared, service: oauth2Secret }, opts)];
  }
  return (["client", "admin"] as const).map((role) =>
    createGeneratedSecret(
      `${name}-${role}-keys`,
      { ...shared, service: keySecrets[role], secretKey: defaultKeyNames[role] },
      opts,
    ),
  );
}

/** Copies the generated client key, and no other, into the namespace of an application. */
export function createModelKey(
  name: string,
  namespace: string,
  refresh: Settings["vault"]["refresh"],
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const service = modelKeySecret.name;
  const { dataFrom: _all, ...spec } = externalSecretSpec({
    service,
    namespace,
    secretClass: "apiKey",
    refresh,
  });
  const remoteRef = { key: keySecrets.client, property: defaultKeyNames.client };
  const data = [{ secretKey: modelKeySecret.key, remoteRef }];
  return operatorObject(
    name,
    {
      apiVersion: externalSecretsApi,
      kind: "ExternalSecret",
      name: service,
      namespace,
      spec: { ...spec, data },
      awaited: undefined,
    },
    opts,
  );
}
