// @lazyImports
import type * as pulumi from "@pulumi/pulumi";
import { GaleraDns } from "../../components/galeraDns";
import { inferenceNamespace } from "../../components/gpuInference/names";
import type { HybridCluster } from "../../components/hybridCluster";
import { ofCluster } from "../../components/shared/run/ofCluster";
import { Vault } from "../../components/vault";
import { requiredSecrets } from "../../config/model/cluster/neededSecrets";
import { coreLoginOf } from "../../config/model/plans/coreLogin";
import { type BackupSecretKey, backupSecretKeys } from "../../config/names/coreSecrets";
import { orRefuse } from "../../config/problems/refusal";
import type { Settings } from "../../config/sections/settings";
import { claimBackups } from "../backups/components/claims/claimBackups";
import { repositoryKey } from "../backups/components/key";
import { objectBackups } from "../backups/components/objects";
import { BackupServer, createBackupServer } from "../backups/components/server";
import { clientSecretIn } from "../plans/components/clientSecret";
import type { SharedSecret } from "../plans/components/context";
import {
  createFeatures,
  createFirstFeatures,
  type EnabledFeatures,
} from "../plans/components/createFeatures";
import { platformSecrets, type PlatformSecrets } from "../settings/secrets";
import { createLoginJob } from "./vaultLogin";

/** A cluster with the secrets of its platform. */
export interface Stack {
  readonly settings: Settings;
  readonly cluster: HybridCluster;
  readonly secrets: PlatformSecrets;
  /** Set if the settings name a bucket. */
  readonly bucketKeys: Readonly<Record<BackupSecretKey, pulumi.Output<string>>> | undefined;
}

/** @throws ConfigError if a secret is missing */
export function stackOf(cluster: HybridCluster): Stack {
  const { settings } = cluster;
  const bucketKeys = requiredSecrets(settings).backup
    ? cluster.secrets(backupSecretKeys)
    : undefined;
  return { settings, cluster, bucketKeys, secrets: platformSecrets(settings, bucketKeys) };
}

/** What the platform creates between Vault and the applications. */
export interface Services {
  readonly vault: Vault;
  readonly backupServer: BackupServer | undefined;
  readonly features: EnabledFeatures;
  /** What the features have generated for others. */
  readonly featureSecrets: readonly SharedSecret[];
  /** The client secret of GpuInference, if it uses `hybrid:login`. */
  readonly loginSecret: pulumi.Input<string> | undefined;
}

const featureArgsOf = ({ settings, secrets, cluster: { auth } }: Stack) => ({
  settings,
  secrets,
  seed: auth.unsealKeys[0],
  keys: auth.keys,
});

const created = ofCluster((): { first?: ReturnType<typeof createFirstFeatures> } => ({}));

/** The features that precede all services, such as admission. The first component that needs them creates them. */
export const firstFeaturesOf = (cluster: HybridCluster): ReturnType<typeof createFirstFeatures> =>
  (created(cluster.settings).first ??= createFirstFeatures(
    featureArgsOf(orRefuse(() => stackOf(cluster))),
    { provider: cluster.kubernetes, dependsOn: [...cluster.platform] },
  ));

/** Creates the backups of volumes, the other features, and the login of Vault. */
export function createServices(
  stack: Stack,
  { dns, vault }: { readonly dns: GaleraDns | undefined; readonly vault: Vault },
): Services {
  const { settings, cluster } = stack;
  const provider = cluster.kubernetes;
  const backupServer = createBackups(stack);

  const features = createFeatures(
    { ...featureArgsOf(stack), vault, namespaceOwners: { dns } },
    { provider, dependsOn: cluster.platform },
    firstFeaturesOf(cluster),
  );
  const featureSecrets = features.components.flatMap(({ sharedSecrets }) => sharedSecrets);
  createLoginJob(`${settings.cluster.name}-vault-login`, settings, featureSecrets, {
    provider,
    dependsOn: [vault, ...features.components.flatMap((feature) => feature.neededBy())],
  });

  const login = settings.inference.hostname && coreLoginOf(settings, "inference");
  const loginSecret = login ? clientSecretIn(featureSecrets, inferenceNamespace, login) : undefined;
  return { vault, backupServer, features, featureSecrets, loginSecret };
}

/** Creates the backup server, and the backups of marked claims and of Kubernetes objects. */
function createBackups({ settings, bucketKeys, cluster }: Stack): BackupServer | undefined {
  const { keys, appBackupPassword: oldPassword } = cluster.auth;
  const { appBackups: bucket } = settings;
  const server =
    bucket &&
    bucketKeys &&
    createBackupServer(
      { settings, bucket, bucketKeys, key: keys.hex(...repositoryKey), oldPassword },
      { provider: cluster.kubernetes, dependsOn: [...cluster.platform] },
    );
  if (settings.backup !== undefined) {
    claimBackups(settings);
    objectBackups(settings, keys);
  }
  return server;
}
