import { charts } from "../catalog";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { restoresNewCluster, unjoinedNodes } from "../config/base/pulumi/restoreRun";
import { type Dependencies, dependenciesOf } from "./run/dependencies";
import { coreLoginOf } from "../config/model/features/coreLogin";
import type { Settings } from "../config/sections/settings";
import type { BackupSecretKey, VaultSecretKey } from "../config/base/secrets/coreSecrets";
import { requiredSecrets } from "../config/model/cluster/neededSecrets";
import { rootsFor } from "../config/model/cluster/hostnames";
import { placementOf } from "../config/model/nodes/placement";
import { topologyOf } from "../config/model/nodes/topology";
import { backupKeysOf, type InCluster, joinCluster, type WithInputs } from "./services/inCluster";
import type { PersistentAuth } from "./cluster/persistentAuth";
import { bucketSecretKeys } from "./uploads/bucketUpload";
import { installChart } from "./helm/charts";
import { openDigest } from "./workloads/configHash";
import { reloaderValues } from "./secrets/chartValues";
import { createCsi } from "./secrets/csi";
import { createSealedSecrets } from "./secrets/sealedSecrets";
import { createSecretStores } from "./secrets/stores";
import { createCertificates } from "./vault/certificates";
import { configurationSteps } from "./vault/configurationSteps";
import { externalVaultOf, serviceAccountPublicKey, setupScript } from "./vault/external";
import { type Flavor, flavors } from "./vault/flavors";
import { createInitializationJob } from "./vault/initializationJob";
import { accounts, vaultNamespace } from "./vault/names";
import { networkPolicies } from "./vault/networkPolicies";
import { createRollout, undoHooks } from "./vault/rollout";
import { keyFile, usesStaticKeys } from "./vault/seal";
import { snapshotSecret, snapshotSpec, snapshotSummary } from "./vault/snapshots";
import { startSecret, vaultValues } from "./vault/values";

/** Secret with the client secret of Vault at the OIDC provider. */
const loginSecret = "vault-login";

export interface VaultArgs extends Dependencies {
  /** A validated stack file. */
  readonly settings: Pick<Settings, "vault" | "nodes"> &
    Partial<
      Pick<Settings, "helmValues" | "cluster" | "certificates" | "gateway" | "apps" | "features">
    >;
  readonly auth: Pick<PersistentAuth, "unsealKeys" | "sealingCertificate" | "sealingPrivateKey"> &
    Partial<Pick<PersistentAuth, "machineSecrets">>;
  /** Secrets that the configured seal, storage and OIDC login require. */
  readonly secrets: Readonly<Partial<Record<VaultSecretKey, pulumi.Output<string>>>>;
  /** Required if the stack file configures snapshots. */
  readonly backupKeys?: Readonly<Record<BackupSecretKey, pulumi.Output<string>>> | undefined;
}

/** Creates the cluster's own servers, and their snapshots. @returns the job that initializes them */
function createServers(
  name: string,
  args: VaultArgs,
  namespace: pulumi.Resource,
  parent: pulumi.Resource,
): pulumi.Resource {
  const { settings, auth, secrets, backupKeys } = args;
  const dependsOn = dependenciesOf(args);
  const { storage, unseal, oidc, snapshots, csi } = settings.vault;
  const flavor: Flavor = flavors[settings.vault.flavor];
  const child = { parent };
  const placement = placementOf(settings);
  const { quorum } = topologyOf(settings);
  // In a new cluster, no server has data. The first one gets a node, and the others join it.
  const lacksMember =
    quorum.some((node) => unjoinedNodes().includes(node.name)) &&
    restoresNewCluster(pulumi.getStack());
  const serverCount = lacksMember ? 1 : quorum.length;
  const inNamespace = { ...child, dependsOn: [namespace] };
  for (const [policy, spec] of Object.entries(networkPolicies(flavor))) {
    new k8s.networking.v1.NetworkPolicy(
      `${name}-${policy}`,
      { metadata: { name: policy, namespace: vaultNamespace }, spec },
      inNamespace,
    );
  }
  const createAccount = (accountName: string): k8s.core.v1.ServiceAccount =>
    new k8s.core.v1.ServiceAccount(
      `${name}-${accountName}`,
      { metadata: { name: accountName, namespace: vaultNamespace } },
      inNamespace,
    );
  const createSecret = (
    noun: string,
    objectName: string,
    stringData: Readonly<Record<string, pulumi.Output<string>>>,
  ): k8s.core.v1.Secret =>
    new k8s.core.v1.Secret(
      `${name}-${noun}`,
      {
        metadata: { name: objectName, namespace: vaultNamespace },
        ...(Object.keys(stringData).length > 0 && { stringData }),
      },
      inNamespace,
    );

  const { vaultOidcClientSecret, ...serverSecrets } = secrets;
  const start = createSecret("start", startSecret, {
    // Includes all former keys: a restored snapshot needs the unseal key of its time.
    ...(usesStaticKeys(settings.vault) &&
      Object.fromEntries(auth.unsealKeys.map((key, index) => [keyFile(index + 1), key]))),
    ...(serverSecrets as Readonly<Record<string, pulumi.Output<string>>>),
  });
  const certificate = createCertificates(name, flavor, {
    parent,
    dependsOn: [...dependsOn, namespace],
  });
  const servers = installChart(`${name}-members`, flavor.chart, vaultValues(settings), {
    ...child,
    dependsOn: [...dependsOn, namespace, start, ...certificate],
    hooks: undoHooks(name, settings, child),
  });
  createRollout(name, settings, { ...child, dependsOn: [servers] });
  const stepSecret =
    vaultOidcClientSecret && createSecret("login", loginSecret, { vaultOidcClientSecret });
  const initialization = createInitializationJob(
    name,
    {
      flavor,
      placement,
      serverCount,
      steps: configurationSteps(
        flavor,
        { storage, oidc, csi },
        oidc && rootsFor(oidc.issuer, settings),
        coreLoginOf(settings, "vault") !== undefined,
      ),
      isUnsealedManually: unseal.by === "shamir",
      needsIdentityProvider: flavor.name === "vault" && oidc !== undefined,
      stepSecret: vaultOidcClientSecret && {
        name: loginSecret,
        digest: openDigest(vaultOidcClientSecret),
      },
    },
    {
      parent,
      dependsOn: [
        servers,
        createAccount(accounts.configuration),
        createAccount(accounts.admin),
        ...(stepSecret ? [stepSecret] : []),
      ],
    },
  );
  if (snapshots !== undefined && backupKeys !== undefined) {
    const keys = createSecret("snapshot", snapshotSecret, {
      [bucketSecretKeys.accessKeyId]: backupKeys.backupAccessKeyId,
      [bucketSecretKeys.secretKey]: backupKeys.backupSecretKey,
    });
    new k8s.batch.v1.CronJob(
      `${name}-snapshot`,
      {
        metadata: { name: "vault-snapshot", namespace: vaultNamespace },
        spec: snapshotSpec(flavor, snapshots, placement),
      },
      { ...child, dependsOn: [initialization, keys, createAccount(accounts.snapshot)] },
    );
  }
  return initialization;
}

function argsOf({ cluster }: InCluster): VaultArgs {
  const { settings, auth } = cluster;
  // Only Vault needs them, so the cluster has not asked.
  if (!auth.hasSealingKey) cluster.secrets(["sealingCertificate", "sealingPrivateKey"]);
  return {
    settings,
    auth,
    secrets: cluster.secrets(requiredSecrets(settings).vault),
    backupKeys: backupKeysOf(cluster, settings.vault.snapshots),
  };
}

/** Vault or OpenBao on the quorum nodes unless it is external, External Secrets, Sealed Secrets and Reloader. */
export class Vault extends pulumi.ComponentResource {
  /** Dependencies of the secrets of services. */
  public readonly ready: readonly pulumi.Resource[];
  /** Snapshot target, or what is lost without snapshots. */
  public readonly backups: string;
  /** With `vault.external`: the shell script that configures it. */
  public readonly setup: pulumi.Output<string> | undefined;

  public constructor(
    name: string,
    inputs: WithInputs<VaultArgs> | InCluster,
    options?: pulumi.ComponentResourceOptions,
  ) {
    const [args, opts] = joinCluster(
      { type: "Vault", name, expand: argsOf, section: ({ settings: { vault } }) => ({ vault }) },
      inputs,
      options,
    );
    const { settings, auth } = args;
    const dependsOn = dependenciesOf(args);
    const { storage, unseal, csi } = settings.vault;
    const flavor: Flavor = flavors[settings.vault.flavor];
    const external = externalVaultOf(settings);
    super(
      "hybrid:secrets:Vault",
      name,
      {
        ...(external
          ? { external: external.url }
          : { flavor: flavor.name, backend: storage.backend, unseal: unseal.by }),
        // The pack allows a privileged namespace only for the driver.
        ...(csi === true && { csi }),
      },
      opts,
    );
    const child = { parent: this };
    const placement = placementOf(settings);

    // Also with an external OpenBao: it keeps the volumes of former servers.
    const namespace = new k8s.core.v1.Namespace(
      name,
      {
        metadata: {
          name: vaultNamespace,
          ...(csi === true && { labels: { "pod-security.kubernetes.io/enforce": "privileged" } }),
        },
      },
      { ...child, dependsOn: [...dependsOn], protect: true },
    );
    const initialization = external ? undefined : createServers(name, args, namespace, this);
    // The owner configures an external OpenBao after the run.
    const hasAutoUnseal = external === undefined && unseal.by !== "shamir";
    const stores = createSecretStores(
      name,
      { flavor, hasAutoUnseal, dependsOn, initialization, external, placement },
      this,
    );
    const afterServers = { ...child, dependsOn: [...dependsOn, initialization ?? namespace] };
    this.ready = [...stores, ...(csi ? createCsi(name, flavor, external, afterServers) : [])];
    createSealedSecrets(name, auth, { parent: this, dependsOn }, placement);
    installChart(`${name}-reloader`, charts.reloader, reloaderValues(placement), {
      ...child,
      dependsOn: [...dependsOn],
    });
    const setup =
      external &&
      auth.machineSecrets?.apply(({ certs }) =>
        setupScript(external, flavor.name, serviceAccountPublicKey(certs.k8sServiceaccount.key)),
      );
    this.setup = setup && pulumi.unsecret(setup);
    this.backups = external
      ? `left to the owner of ${external.url}`
      : snapshotSummary(settings.vault, topologyOf(settings).quorum.length);
    this.registerOutputs({ backups: this.backups });
  }
}
