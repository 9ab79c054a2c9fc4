import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Settings } from "../../../config/sections/settings";
import { operatorObject } from "../../shared/kubernetes/operatorObject";

/*
 * Secrets of services from Vault. Each service has one entry in Vault and one ExternalSecret, which
 * copies the entry to a Secret of the same name.
 */

/**
 * Names of the ClusterSecretStores: `reader` reads entries, `seeder` creates them with generated values.
 */
export const secretStoreNames = { reader: "vault", seeder: "vault-seeding" } as const;
/** Label of namespaces that may use the ClusterSecretStore `reader`. */
export const readsSecretsLabel = { "hybrid.cluster/reads-secrets": "true" } as const;
/** Key of the label that marks the namespaces of `hybrid verify`, which may also use `seeder`. */
export const sandboxLabel = "hybrid.cluster/verify";

export const externalSecretsApi = "external-secrets.io/v1";
export const pushSecretsApi = "external-secrets.io/v1alpha1";
export const generatorsApi = "generators.external-secrets.io/v1alpha1";

/**
 * How often a Secret is updated from Vault: `apiKey` every minute by default, so that a revoked key stops
 * working, `other` once a year.
 */
export type SecretClass = "apiKey" | "other";

export interface ServiceSecretArgs {
  /** Name of the entry in the `services` mount, and of the Secret. */
  readonly service: string;
  /** A namespace with `readsSecretsLabel`. */
  readonly namespace: string;
  readonly secretClass: SecretClass;
  readonly refresh: Settings["vault"]["refresh"];
  /**
   * Set it if a person creates the entry or unseals Vault. The deployment then does not wait for the
   * Secret.
   */
  readonly skipAwait?: boolean;
  /** The keys to copy. Default: all. */
  readonly keys?: readonly string[] | undefined;
}

const awaited = ({ skipAwait = false }: Pick<ServiceSecretArgs, "skipAwait">) =>
  skipAwait ? undefined : "condition=Ready";

/** Interval at which External Secrets reads the entry. */
export function refreshInterval(
  secretClass: SecretClass,
  { apiKeySeconds, otherHours }: Settings["vault"]["refresh"],
): string {
  return secretClass === "apiKey" ? `${String(apiKeySeconds)}s` : `${String(otherHours)}h`;
}

const storeRef = (name: string) => ({ name, kind: "ClusterSecretStore" });

/** Names that External Secrets' own conversion leaves invalid: it keeps the letters and digits of every script. */
const unconvertible = String.raw`^\.$|^\.\.|[\s\S]{254}|[^\x00-\x7f\P{L}]|[^\x00-\x7f\P{N}]`;

/**
 * Vault accepts any name. One that a Secret cannot have would fail each synchronization, and so keep revoked keys.
 * The first source converts all names, and a hash keeps `müller` and `möller` apart. The second has only the valid
 * ones, because an empty name is dropped. So `a_b` always wins over `a b`.
 */
const wholeEntry = (key: string): { extract: { key: string } }[] =>
  [
    [
      {
        transform: {
          template: `{{ if regexMatch \`${unconvertible}\` .value }}{{ sha256sum .value | trunc 8 }}-{{ trunc 64 .value }}{{ else }}{{ .value }}{{ end }}`,
        },
      },
      { regexp: { source: String.raw`[^\w.-]`, target: "_" } },
    ],
    [
      {
        regexp: { source: String.raw`^(?:\.|\.\.[\s\S]*|([\w.-]{1,253})|[\s\S]*)$`, target: "$1" },
      },
    ],
  ].map((rewrite) => ({ extract: { key }, rewrite }));

/** Copies the keys of a service's entry to a Secret. */
export function externalSecretSpec({ service, secretClass, refresh, keys }: ServiceSecretArgs) {
  return {
    refreshPolicy: "Periodic",
    refreshInterval: refreshInterval(secretClass, refresh),
    secretStoreRef: storeRef(secretStoreNames.reader),
    target: {
      name: service,
      creationPolicy: "Owner",
      // Keeps the Secret if the entry is deleted in Vault.
      deletionPolicy: "Retain",
    },
    ...(keys === undefined
      ? { dataFrom: wholeEntry(service) }
      : {
          data: keys.map((key) => ({ secretKey: key, remoteRef: { key: service, property: key } })),
        }),
  };
}

export const passwordSpec = (secretKey: string) => ({
  length: 40,
  digits: 8,
  symbols: 0,
  allowRepeat: true,
  noUpper: false,
  secretKeys: [secretKey],
});

/** Writes a generated value to Vault if the entry does not exist. */
export function pushSecretSpec(service: string, secretKey: string) {
  return {
    updatePolicy: "IfNotExists",
    deletionPolicy: "None",
    refreshInterval: "1h",
    secretStoreRefs: [storeRef(secretStoreNames.seeder)],
    selector: { generatorRef: { apiVersion: generatorsApi, kind: "Password", name: service } },
    data: [{ match: { secretKey, remoteRef: { remoteKey: service, property: secretKey } } }],
  };
}

/** Creates the Secret of a service from its entry in Vault. */
export function createServiceSecret(
  name: string,
  args: ServiceSecretArgs,
  opts: pulumi.CustomResourceOptions,
): k8s.apiextensions.CustomResource {
  const { service, namespace } = args;
  return operatorObject(
    name,
    {
      apiVersion: externalSecretsApi,
      kind: "ExternalSecret",
      name: service,
      namespace,
      spec: externalSecretSpec(args),
      awaited: awaited(args),
    },
    opts,
  );
}

/**
 * Like `createServiceSecret`, but first creates a missing entry with a generated value for `secretKey`.
 */
export function createGeneratedSecret(
  name: string,
  { secretKey, ...args }: ServiceSecretArgs & { readonly secretKey: string },
  opts: pulumi.CustomResourceOptions,
): k8s.apiextensions.CustomResource {
  const { service, namespace } = args;
  const generator = operatorObject(
    `${name}-generator`,
    {
      apiVersion: generatorsApi,
      kind: "Password",
      name: service,
      namespace,
      spec: passwordSpec(secretKey),
    },
    opts,
  );
  const seed = operatorObject(
    `${name}-seed`,
    {
      apiVersion: pushSecretsApi,
      kind: "PushSecret",
      name: service,
      namespace,
      spec: pushSecretSpec(service, secretKey),
      awaited: awaited(args),
    },
    { ...opts, dependsOn: generator },
  );
  return createServiceSecret(name, args, { ...opts, dependsOn: seed });
}
