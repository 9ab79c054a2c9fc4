// @lazyImports
import type * as pulumi from "@pulumi/pulumi";
import { GaleraDns } from "../../components/galeraDns";
import { inferenceNamespace } from "../../components/gpuInference/names";
import { Vault } from "../../components/vault";
import { coreLoginOf } from "../../config/model/plans/coreLogin";
import { watchForBackups } from "../backups/components/beforeUpdates";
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
  prerequisitesOf,
} from "../plans/components/createFeatures";
import type { Stack } from "./load";
import { markCluster } from "./stackMark";
import { createLoginJob } from "./vaultLogin";

/** What the platform creates before DNS, Vault and inference. */
export interface Foundation {
  readonly firstFeatures: ReturnType<typeof createFirstFeatures>;
  /** What a component with an operator waits for. Admission checks the operator's objects until its policies skip them. */
  readonly prerequisites: readonly pulumi.Resource[];
  /** Runs before an application changes. */
  readonly takeBackups: () => Promise<void>;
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

/** Marks the cluster as that of this stack, and creates the features that precede all services, such as admission. */
export function createFoundation(stack: Stack): Foundation {
  const { settings, cluster } = stack;
  const inCluster = { provider: cluster.kubernetes, dependsOn: [...cluster.platform] };
  markCluster(`${settings.cluster.name}-mark`, { ...inCluster, parent: cluster });
  const takeBackups = watchForBackups(settings);
  const firstFeatures = createFirstFeatures(featureArgsOf(stack), inCluster);
  return { firstFeatures, prerequisites: prerequisitesOf(firstFeatures), takeBackups };
}

/** Creates the backups of volumes, the other features, and the login of Vault. */
export function createServices(
  stack: Stack,
  { firstFeatures }: Foundation,
  { dns, vault }: { readonly dns: GaleraDns | undefined; readonly vault: Vault },
): Services {
  const { settings, cluster } = stack;
  const provider = cluster.kubernetes;
  const backupServer = createBackups(stack);

  const features = createFeatures(
    { ...featureArgsOf(stack), vault, namespaceOwners: { dns } },
    { provider, dependsOn: cluster.platform },
    firstFeatures,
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
