// @lazyImports
import type * as pulumi from "@pulumi/pulumi";
import type { Secrets } from "../../config/load";
import { coreLoginOf } from "../../config/model/features/coreLogin";
import type { Settings } from "../../config/sections/settings";
import { claimBackups } from "../backup/claims/claimBackups";
import { objectBackups } from "../backup/objects";
import { repositoryKey } from "../backup/key";
import { type BackupServer, createBackupServer } from "../backup/server";
import { clientSecretIn } from "../features/clientSecret";
import type { SharedSecret } from "../features/context";
import {
  createFeatures,
  createFirstFeatures,
  type EnabledFeatures,
  prerequisitesOf,
} from "../features/createFeatures";
import { GaleraDns } from "../galeraDns";
import { GpuInference } from "../gpuInference";
import type { HybridCluster } from "../hybridCluster";
import { inferenceNamespace } from "../inference/names";
import { sharedGateway } from "../platform/sharedGateway";
import { EtcdSnapshots } from "../services/etcdSnapshots";
import { ProviderDns } from "../services/providerDns";
import { Vault } from "../vault";
import { createLoginJob } from "../vault/loginJob";

/** The stack file, and the cluster that the program has created from it. */
export interface Stack {
  readonly settings: Settings;
  readonly secrets: Secrets;
  readonly cluster: HybridCluster;
}

export interface Services {
  readonly dns: GaleraDns | undefined;
  readonly vault: Vault;
  readonly etcdSnapshots: EtcdSnapshots;
  readonly backupServer: BackupServer | undefined;
  readonly features: EnabledFeatures;
  /** What the features have generated for others. */
  readonly featureSecrets: readonly SharedSecret[];
  readonly inference: GpuInference | undefined;
}

/** Creates what runs between the cluster and its applications: DNS, the Gateway, Vault, backups, features and inference. */
export function createServices(stack: Stack): Services {
  const { settings, secrets, cluster } = stack;
  const { name } = settings.cluster;
  const { platform, auth } = cluster;
  const inCluster = { provider: cluster.kubernetes };

  const featureArgs = { settings, secrets, seed: auth.unsealKeys[0], keys: auth.keys };
  const firstFeatures = createFirstFeatures(featureArgs, { ...inCluster, dependsOn: platform });
  // Admission checks what an operator creates, until its policies skip the operator's namespaces.
  const beforeOperators = prerequisitesOf(firstFeatures);

  const dns = createGaleraDns(stack, beforeOperators);
  const providerDns = createProviderDns(stack);
  sharedGateway(`${name}-network`, {
    cluster,
    dependsOn: [dns, providerDns].filter((component) => component !== undefined),
  });

  const vault = new Vault(`${name}-vault`, { cluster });
  const etcdSnapshots = new EtcdSnapshots(`${name}-etcd`, { cluster });
  const backupServer = createBackups(stack);

  const features = createFeatures(
    { ...featureArgs, namespaceOwners: { dns } },
    { ...inCluster, dependsOn: [...platform, vault] },
    firstFeatures,
  );
  const featureSecrets = features.components.flatMap(({ sharedSecrets }) => sharedSecrets);
  createLoginJob(`${name}-vault-login`, settings, featureSecrets, {
    ...inCluster,
    dependsOn: [vault, ...features.components.flatMap((feature) => feature.neededBy())],
  });

  const inference = createInference(stack, vault, featureSecrets, beforeOperators);
  return { dns, vault, etcdSnapshots, backupServer, features, featureSecrets, inference };
}

function createGaleraDns(
  { settings, cluster }: Stack,
  dependsOn: readonly pulumi.Resource[],
): GaleraDns | undefined {
  if (settings.dns.zones.length === 0) return undefined;
  return new GaleraDns(`${settings.cluster.name}-dns`, { cluster, dependsOn });
}

function createProviderDns({ settings, cluster }: Stack): ProviderDns | undefined {
  if (settings.dns.provider === undefined) return undefined;
  return new ProviderDns(`${settings.cluster.name}-dns-provider`, { cluster });
}

/** Creates the backup server, and the backups of marked claims and of Kubernetes objects. */
function createBackups({ settings, secrets, cluster }: Stack): BackupServer | undefined {
  const { keys, appBackupPassword: oldPassword } = cluster.auth;
  const { appBackups: bucket } = settings;
  const { backup: bucketKeys } = secrets;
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

function createInference(
  { settings, cluster }: Stack,
  vault: Vault,
  featureSecrets: readonly SharedSecret[],
  dependsOn: readonly pulumi.Resource[],
): GpuInference | undefined {
  if (settings.inference.hostname === undefined) return undefined;
  const login = coreLoginOf(settings, "inference");
  const loginSecret = login && clientSecretIn(featureSecrets, inferenceNamespace, login);
  const args = { cluster, vault, loginSecret, dependsOn };
  return new GpuInference(`${settings.cluster.name}-inference`, args);
}
