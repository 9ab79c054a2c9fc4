import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { charts } from "../../catalog";
import { requiredSecrets } from "../../config/model/cluster/neededSecrets";
import { placementOf } from "../../config/model/nodes/placement";
import { topologyOf } from "../../config/model/nodes/topology";
import type { BackupSecretKey, VaultSecretKey } from "../../config/names/coreSecrets";
import { orRefuse } from "../../config/problems/refusal";
import type { Settings } from "../../config/sections/settings";
import type { HybridCluster } from "../hybridCluster";
import {
  backupKeysOf,
  clusterOf,
  dependenciesOf,
  type InCluster,
  joinCluster,
} from "../hybridCluster/inCluster";
import type { PersistentAuth } from "../hybridCluster/persistentAuth";
import { installChart } from "../shared/helm/charts";
import { compositionOf } from "../shared/run/composition";
import { externalVaultOf, serviceAccountPublicKey, setupScript } from "./external";
import { flavors } from "./flavors";
import { vaultNamespace } from "./names";
import { reloaderValues } from "./secrets/chartValues";
import { createCsi } from "./secrets/csi";
import { createSealedSecrets } from "./secrets/sealedSecrets";
import { createSecretStores } from "./secrets/stores";
import { createServers } from "./servers";
import { snapshotSummary } from "./snapshots";

interface VaultSecrets {
  /** Those that the configured seal, storage and OIDC login require. */
  readonly secrets: Readonly<Partial<Record<VaultSecretKey, pulumi.Output<string>>>>;
  /** Set if snapshots are configured. */
  readonly backupKeys: Readonly<Record<BackupSecretKey, pulumi.Output<string>>> | undefined;
}

/** Vault or OpenBao on the quorum nodes unless it is external, External Secrets, Sealed Secrets and Reloader. */
export class Vault extends pulumi.ComponentResource {
  /** Dependencies of the secrets of services. */
  public readonly ready: readonly pulumi.Resource[];
  /** Snapshot target, or what is lost without snapshots. */
  public readonly backups: string;
  /** With `vault.external`: the shell script that configures it. */
  public readonly setup: pulumi.Output<string> | undefined;

  /** @param name the prefix of the names of its resources */
  public constructor(name: string, args: InCluster, opts?: pulumi.ComponentResourceOptions) {
    const cluster = clusterOf("Vault", args);
    const joined = joinCluster({ type: "Vault", name }, cluster, opts);
    super(resourceType.vault, name, componentInputs(cluster.settings), joined);
    const secrets = orRefuse(() => secretsOf(cluster));
    const dependsOn = dependenciesOf(args);
    const { settings, auth } = cluster;
    const { unseal, csi } = settings.vault;
    const flavor = flavors[settings.vault.flavor];
    const external = externalVaultOf(settings);

    // Also with an external OpenBao: the namespace keeps the volumes of former servers.
    const namespace = createNamespace(name, settings, { parent: this, dependsOn: [...dependsOn] });
    const serverArgs = { settings, auth, ...secrets, namespace, dependsOn };
    const initialization = external ? undefined : createServers(name, serverArgs, this);

    // The ways of a secret into a pod: External Secrets, and the CSI driver.
    const placement = placementOf(settings);
    // The owner configures an external OpenBao after the run.
    const hasAutoUnseal = external === undefined && unseal.by !== "shamir";
    const stores = createSecretStores(
      name,
      { flavor, hasAutoUnseal, dependsOn, initialization, external, placement },
      this,
    );
    const afterServers = { parent: this, dependsOn: [...dependsOn, initialization ?? namespace] };
    const csiDriver = csi ? createCsi(name, flavor, external, afterServers) : [];
    this.ready = [...stores, ...csiDriver];

    // These two need no Vault.
    createSealedSecrets(name, auth, { parent: this, dependsOn }, placement);
    installChart(`${name}-reloader`, charts.reloader, reloaderValues(placement), {
      parent: this,
      dependsOn: [...dependsOn],
    });

    this.setup = externalSetupScript(settings, auth);
    this.backups = external
      ? `left to the owner of ${external.url}`
      : snapshotSummary(settings.vault, topologyOf(settings).quorum.length);
    const { outputs, backups } = compositionOf(settings);
    outputs["vaultSetup"] = this.setup;
    backups["secrets"] = this.backups;
    this.registerOutputs({ backups: this.backups });
  }
}

function secretsOf(cluster: HybridCluster): VaultSecrets {
  const { settings, auth } = cluster;
  // Only Vault needs them, so the cluster has not asked.
  if (!auth.hasSealingKey) cluster.secrets(["sealingCertificate", "sealingPrivateKey"]);
  return {
    secrets: cluster.secrets(requiredSecrets(settings).vault),
    backupKeys: backupKeysOf(cluster, settings.vault.snapshots),
  };
}

/** The inputs that the state records, and that the policy pack reads. */
function componentInputs(settings: Settings): pulumi.Inputs {
  const { flavor, storage, unseal, csi } = settings.vault;
  const external = externalVaultOf(settings);
  const servers = external
    ? { external: external.url }
    : { flavor: flavors[flavor].name, backend: storage.backend, unseal: unseal.by };
  // The pack allows a privileged namespace only for the driver.
  return csi === true ? { ...servers, csi } : servers;
}

function createNamespace(
  name: string,
  { vault }: Settings,
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.Namespace {
  // The CSI driver mounts directories of its node.
  const labels = { "pod-security.kubernetes.io/enforce": "privileged" };
  return new k8s.core.v1.Namespace(
    name,
    { metadata: { name: vaultNamespace, ...(vault.csi === true && { labels }) } },
    { ...opts, protect: true },
  );
}

/** The script has only the public key of the service accounts, so it is no secret. */
function externalSetupScript(
  settings: Settings,
  auth: PersistentAuth,
): pulumi.Output<string> | undefined {
  const external = externalVaultOf(settings);
  if (external === undefined) return undefined;
  const flavor = flavors[settings.vault.flavor];
  const script = auth.machineSecrets.apply(({ certs }) =>
    setupScript(external, flavor.name, serviceAccountPublicKey(certs.k8sServiceaccount.key)),
  );
  return pulumi.unsecret(script);
}
