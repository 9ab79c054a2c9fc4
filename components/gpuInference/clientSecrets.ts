import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import * as random from "@pulumi/random";
import type { CoreLogin } from "../../config/model/plans/coreLogin";
import { modelKeySecret } from "../../config/model/cluster/modelKey";
import type { Settings } from "../../config/sections/settings";
import { operatorObject } from "../shared/kubernetes/operatorObject";
import {
  createGeneratedSecret,
  createServiceSecret,
  externalSecretsApi,
  externalSecretSpec,
} from "../vault/secrets/serviceSecret";
import { defaultKeyNames, inferenceNamespace, keySecrets, oauth2Secret } from "./names";
import { oauth2Secrets } from "./oauth2Proxy";
import { minKeyLength } from "./proxy/keyScript";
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

/**
 * The last line that the proxy accepts as a key. The value is a list during a rotation, and can have hashes. Without
 * such a line, the Secret keeps its key, and `hybrid status` prints the message.
 */
const lastKey = [
  `{{ $key := "" }}{{ range splitList "\\n" .${modelKeySecret.key} }}{{ $line := trim . }}`,
  `{{ if and (ge (len $line) ${minKeyLength}) (not (regexMatch "^sha256:[0-9a-f]{64}$" $line)) }}`,
  `{{ $key = $line }}{{ end }}{{ end }}{{ if not $key }}`,
  `{{ fail "${defaultKeyNames.client} of ${keySecrets.client} is revoked or only a hash, but applications need a key in clear" }}`,
  `{{ end }}{{ $key }}`,
].join("");

/** Copies one key of the generated client, and no other, into the namespace of an application. */
export function createModelKey(
  name: string,
  namespace: string,
  refresh: Settings["vault"]["refresh"],
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const service = modelKeySecret.name;
  const spec = externalSecretSpec({
    service,
    namespace,
    secretClass: "apiKey",
    refresh,
    keys: [],
  });
  const remoteRef = { key: keySecrets.client, property: defaultKeyNames.client };
  const data = [{ secretKey: modelKeySecret.key, remoteRef }];
  const template = { data: { [modelKeySecret.key]: lastKey } };
  return operatorObject(
    name,
    {
      apiVersion: externalSecretsApi,
      kind: "ExternalSecret",
      name: service,
      namespace,
      spec: { ...spec, data, target: { ...spec.target, template } },
      awaited: undefined,
    },
    opts,
  );
}

/** Creates the Secret of oauth2-proxy for the login of a feature. The proxy reads a new client secret without a restart. */
export function createLoginSecret(
  name: string,
  { secret, roots }: CoreLogin,
  clientSecret: pulumi.Output<string>,
  opts: pulumi.CustomResourceOptions,
): pulumi.Resource {
  const cookie = new random.RandomPassword(`${name}-cookie`, { length: 32, special: false }, opts);
  const stringData = {
    [oauth2Secrets.clientSecret]: clientSecret,
    [oauth2Secrets.cookieSecret]: cookie.result,
    ...(roots !== undefined && { [oauth2Secrets.roots]: roots }),
  };
  const metadata = { name: secret.name, namespace: inferenceNamespace };
  return new k8s.core.v1.Secret(`${name}-login`, { metadata, stringData }, opts);
}
