// @lazyImports
import type * as pulumi from "@pulumi/pulumi";
import type { Secrets } from "../../config/load";
import type { Settings } from "../../config/sections/settings";
import { type BackupSecrets, prepareVolumeBackups } from "../apps/volumeBackups";
import { claimBackups } from "../backup/claims/claimBackups";
import { objectBackups } from "../backup/objects";
import type { PersistentAuth } from "../cluster/persistentAuth";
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
import { sharedGateway } from "../platform/sharedGateway";
import { EtcdSnapshots } from "../services/etcdSnapshots";
import { ProviderDns } from "../services/providerDns";
import { Vault } from "../vault";
import { createLoginJob } from "../vault/loginJob";

/** The stack file, and the cluster that the program has created from it. */
export interface Stack {
  readonly settings: Settings;
  readonly secrets: Secrets;
  readonly auth: PersistentAuth;
  readonly cluster: HybridCluster;
}

export interface Services {
  readonly dns: GaleraDns | undefined;
  readonly vault: Vault;
  readonly etcdSnapshots: EtcdSnapshots;
  readonly backupSecrets: BackupSecrets | undefined;
  readonly features: EnabledFeatures;
  /** What the features have generated for others. */
  readonly featureSecrets: readonly SharedSecret[];
  readonly inference: GpuInference | undefined;
}

/** Creates what runs between the cluster and its applications: DNS, the Gateway, Vault, backups, features and inference. */
export function createServices(stack: Stack): Services {
  const { settings, secrets, auth, cluster } = stack;
  const { name } = settings.cluster;
  const { platform } = cluster;
  const inCluster = { provider: cluster.kubernetes };

  const featureArgs = { settings, secrets, seed: auth.unsealKeys[0], keys: auth.keys };
  const firstFeatures = createFirstFeatures(featureArgs, { ...inCluster, dependsOn: platform });
  // Admission checks what an operator creates, until its policies skip the operator's namespaces.
  const beforeOperators = [...platform, ...prerequisitesOf(firstFeatures)];

  const dns = createGaleraDns(stack, beforeOperators);
  const providerDns = createProviderDns(stack);
  sharedGateway(`${name}-network`, {
    settings,
    network: cluster.network,
    nodes: cluster.nodes,
    dependsOn: [dns, providerDns].filter((component) => component !== undefined),
  });

  const backupKeys = secrets.backup;
  const vault = new Vault(
    `${name}-vault`,
    { settings, backupKeys, auth, secrets: secrets.vault, dependsOn: platform },
    inCluster,
  );
  const etcdSnapshots = new EtcdSnapshots(
    `${name}-etcd`,
    { settings, backupKeys, keys: auth.keys, dependsOn: platform },
    inCluster,
  );
  const backupSecrets = backupKeys && { ...backupKeys, password: auth.appBackupPassword };
  createBackups(stack, backupSecrets);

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

  const inference = createInference(stack, featureSecrets, [...beforeOperators, ...vault.ready]);
  return { dns, vault, etcdSnapshots, backupSecrets, features, featureSecrets, inference };
}

function createGaleraDns(
  { settings, secrets, auth, cluster }: Stack,
  dependsOn: readonly pulumi.Resource[],
): GaleraDns | undefined {
  if (settings.dns.zones.length === 0) return undefined;
  return new GaleraDns(
    `${settings.cluster.name}-dns`,
    { settings, backupKeys: secrets.backup, credentials: auth, nodes: cluster.nodes, dependsOn },
    { provider: cluster.kubernetes },
  );
}

function createProviderDns({ settings, secrets, cluster }: Stack): ProviderDns | undefined {
  if (secrets.dnsToken === undefined) return undefined;
  return new ProviderDns(
    `${settings.cluster.name}-dns-provider`,
    { settings, token: secrets.dnsToken, dependsOn: cluster.platform },
    { provider: cluster.kubernetes },
  );
}

/** Creates the backup server, and the backups of marked claims and of Kubernetes objects. */
function createBackups(
  { settings, auth, cluster }: Stack,
  secrets: BackupSecrets | undefined,
): void {
  if (settings.appBackups !== undefined) {
    const opts = { provider: cluster.kubernetes, dependsOn: [...cluster.platform] };
    prepareVolumeBackups(settings, secrets, opts);
  }
  if (settings.backup !== undefined) {
    claimBackups(settings);
    objectBackups(settings, auth.keys);
  }
}

function createInference(
  { settings, cluster }: Stack,
  featureSecrets: readonly SharedSecret[],
  dependsOn: readonly pulumi.Resource[],
): GpuInference | undefined {
  const { hostname } = settings.inference;
  if (hostname === undefined) return undefined;
  return new GpuInference(
    `${settings.cluster.name}-inference`,
    { settings, hostname, featureSecrets, dependsOn },
    { provider: cluster.kubernetes },
  );
}
