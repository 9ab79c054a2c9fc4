import { hasAccountAt, topologyOf, type TopologySettings } from "../nodes/topology";
import type { Settings } from "../../sections/settings";
import {
  backupSecretKeys,
  coreSecrets,
  secretKeys,
  type SecretSpec,
  smtpPasswordKey,
  type VaultSecretKey,
} from "../../names/coreSecrets";
import { hasComponent } from "./createdComponents";

const unsealSecrets: Readonly<
  Record<Settings["vault"]["unseal"]["by"], readonly VaultSecretKey[]>
> = {
  static: [],
  transit: ["vaultTransitToken"],
  awskms: ["vaultAwsAccessKeyId", "vaultAwsSecretAccessKey"],
  gcpckms: ["vaultGcpCredentials"],
  azurekeyvault: ["vaultAzureClientSecret"],
  shamir: [],
};

/** The settings that determine which secrets are needed. Invalid ones are undefined. */
interface SecretConsumers {
  readonly nodes?: TopologySettings["nodes"];
  readonly cluster?: { readonly etcd?: { readonly snapshots?: unknown } | undefined } | undefined;
  readonly dns?: { readonly backup?: unknown; readonly provider?: unknown } | undefined;
  readonly backup?: unknown;
  readonly appBackups?: unknown;
  readonly smtp?: { readonly username?: unknown } | undefined;
  readonly features?: Settings["features"] | undefined;
  readonly components?: readonly string[];
  readonly vault?:
    | {
        readonly unseal?: { readonly by?: keyof typeof unsealSecrets | undefined } | undefined;
        readonly formerUnseal?:
          { readonly by?: keyof typeof unsealSecrets | undefined } | undefined;
        readonly storage?: { readonly backend?: string | undefined } | undefined;
        readonly oidc?: unknown;
        readonly snapshots?: unknown;
        readonly external?: unknown;
      }
    | undefined;
}

/** The secrets that the settings need in addition to `secretKeys`. */
export function requiredSecrets({
  cluster,
  dns,
  vault,
  backup,
  appBackups,
  features = [],
}: SecretConsumers): {
  readonly backup: boolean;
  readonly vault: readonly VaultSecretKey[];
} {
  const ofFeatures = features.flatMap(({ plan }) => plan.backups ?? []).map(({ bucket }) => bucket);
  return {
    backup: [
      cluster?.etcd?.snapshots,
      dns?.backup,
      vault?.snapshots,
      backup,
      appBackups,
      ...ofFeatures,
    ].some((bucket) => bucket !== undefined),
    vault: vault?.external
      ? []
      : [
          ...unsealSecrets[vault?.unseal?.by ?? "static"],
          ...unsealSecrets[vault?.formerUnseal?.by ?? "static"],
          ...(vault?.storage?.backend === "postgresql" ? (["vaultPostgresUrl"] as const) : []),
          ...(vault?.oidc === undefined ? [] : (["vaultOidcClientSecret"] as const)),
        ],
  };
}

/** The secrets of the core that the settings need. Without nodes, those of both sites. */
export function neededCoreSecrets(settings: SecretConsumers): readonly SecretSpec[] {
  const { backup, vault } = requiredSecrets(settings);
  const { sites } = topologyOf({ nodes: settings.nodes });
  const isNeeded = ({ site }: SecretSpec): boolean =>
    site === undefined || sites.length === 0 || hasAccountAt(settings, site);
  const keys = [
    ...secretKeys.filter((key) => hasComponent(settings, "Vault") || !key.startsWith("sealing")),
    ...(backup ? backupSecretKeys : []),
    ...vault,
    ...(settings.dns?.provider === undefined ? [] : ["dnsToken"]),
    ...(settings.smtp?.username === undefined ? [] : [smtpPasswordKey]),
  ];
  return coreSecrets.filter((secret) => keys.includes(secret.key) && isNeeded(secret));
}
