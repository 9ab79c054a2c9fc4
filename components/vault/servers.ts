import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { restoresNewCluster, unjoinedNodes } from "../../config/run/restoreRun";
import type { BackupSecretKey, VaultSecretKey } from "../../config/names/coreSecrets";
import { rootsFor } from "../../config/model/cluster/hostnames";
import { coreLoginOf } from "../../config/model/plans/coreLogin";
import { placementOf } from "../../config/model/nodes/placement";
import { topologyOf } from "../../config/model/nodes/topology";
import type { Settings } from "../../config/sections/settings";
import { installChart } from "../shared/helm/charts";
import { bucketSecretKeys } from "../shared/uploads/bucketUpload";
import { openDigest } from "../shared/workloads/configHash";
import { createCertificates } from "./certificates";
import { configurationSteps } from "./configurationSteps";
import { flavors } from "./flavors";
import { createInitializationJob } from "./initializationJob";
import { accounts, vaultNamespace } from "./names";
import { networkPolicies } from "./networkPolicies";
import { createRollout, undoHooks } from "./rollout";
import { keyFile, usesStaticKeys } from "./seal";
import { snapshotSecret, snapshotSpec } from "./snapshots";
import { startSecret, vaultValues } from "./values";

/** Secret with the client secret of Vault at the OIDC provider. */
const loginSecret = "vault-login";

type SecretData = Readonly<Record<string, pulumi.Output<string>>>;

interface ServersArgs {
  readonly settings: Pick<Settings, "vault" | "nodes"> &
    Partial<
      Pick<Settings, "helmValues" | "cluster" | "certificates" | "gateway" | "apps" | "features">
    >;
  readonly auth: { readonly unsealKeys: readonly pulumi.Output<string>[] };
  readonly secrets: Readonly<Partial<Record<VaultSecretKey, pulumi.Output<string>>>>;
  readonly backupKeys: Readonly<Record<BackupSecretKey, pulumi.Output<string>>> | undefined;
  readonly namespace: pulumi.Resource;
  readonly dependsOn: readonly pulumi.Resource[];
}

/** Creates the cluster's own servers, and their snapshots. @returns the job that initializes them */
export function createServers(
  name: string,
  args: ServersArgs,
  parent: pulumi.Resource,
): pulumi.Resource {
  const { settings, namespace, dependsOn } = args;
  const flavor = flavors[settings.vault.flavor];
  const inNamespace = { parent, dependsOn: [namespace] };

  for (const [policy, spec] of Object.entries(networkPolicies(flavor))) {
    new k8s.networking.v1.NetworkPolicy(
      `${name}-${policy}`,
      { metadata: { name: policy, namespace: vaultNamespace }, spec },
      inNamespace,
    );
  }
  const start = createSecret(`${name}-start`, startSecret, startSecretData(args), inNamespace);
  const certificate = createCertificates(name, flavor, {
    parent,
    dependsOn: [...dependsOn, namespace],
  });
  const servers = installChart(`${name}-members`, flavor.chart, vaultValues(settings), {
    parent,
    dependsOn: [...dependsOn, namespace, start, ...certificate],
    hooks: undoHooks(name, settings, { parent }),
  });
  createRollout(name, settings, { parent, dependsOn: [servers] });

  const initialization = createInitialization(name, args, servers, parent);
  createSnapshots(name, args, initialization, parent);
  return initialization;
}

/** What a server reads at its start: the unseal keys, and the secrets of its seal and its storage. */
function startSecretData({ settings, auth, secrets }: ServersArgs): SecretData {
  const { vaultOidcClientSecret: _ofInitialization, ...serverSecrets } = secrets;
  // Includes all former keys: a restored snapshot needs the unseal key of its time.
  const unsealKeys = usesStaticKeys(settings.vault) ? auth.unsealKeys : [];
  const keyFiles = Object.fromEntries(unsealKeys.map((key, index) => [keyFile(index + 1), key]));
  return { ...keyFiles, ...serverSecrets };
}

/** The number of servers that the initialization waits for. */
function awaitedServerCount(settings: ServersArgs["settings"]): number {
  const { quorum } = topologyOf(settings);
  const lacksNode = quorum.some((node) => unjoinedNodes().includes(node.name));
  // In a new cluster, no server has data. The first one gets a node, and the others join it.
  return lacksNode && restoresNewCluster(pulumi.getStack()) ? 1 : quorum.length;
}

/** Creates the job that initializes and configures the servers, with its accounts and its secret. */
function createInitialization(
  name: string,
  { settings, secrets, namespace }: ServersArgs,
  servers: pulumi.Resource,
  parent: pulumi.Resource,
): pulumi.Resource {
  const { storage, unseal, oidc, csi } = settings.vault;
  const { vaultOidcClientSecret } = secrets;
  const flavor = flavors[settings.vault.flavor];
  const inNamespace = { parent, dependsOn: [namespace] };

  const clientSecret =
    vaultOidcClientSecret &&
    createSecret(`${name}-login`, loginSecret, { vaultOidcClientSecret }, inNamespace);
  const dependsOn = [
    servers,
    createAccount(name, accounts.configuration, inNamespace),
    createAccount(name, accounts.admin, inNamespace),
  ];
  if (clientSecret) dependsOn.push(clientSecret);

  const issuerRoots = oidc && rootsFor(oidc.issuer, settings);
  const usesLoginFeature = coreLoginOf(settings, "vault") !== undefined;
  return createInitializationJob(
    name,
    {
      flavor,
      placement: placementOf(settings),
      serverCount: awaitedServerCount(settings),
      steps: configurationSteps(flavor, { storage, oidc, csi }, issuerRoots, usesLoginFeature),
      isUnsealedManually: unseal.by === "shamir",
      needsIdentityProvider: flavor.name === "vault" && oidc !== undefined,
      stepSecret: vaultOidcClientSecret && {
        name: loginSecret,
        digest: openDigest(vaultOidcClientSecret),
      },
    },
    { parent, dependsOn },
  );
}

/** Creates the CronJob that uploads snapshots, if the settings name a bucket. */
function createSnapshots(
  name: string,
  { settings, backupKeys, namespace }: ServersArgs,
  initialization: pulumi.Resource,
  parent: pulumi.Resource,
): void {
  const { flavor, snapshots } = settings.vault;
  if (snapshots === undefined || backupKeys === undefined) return;
  const inNamespace = { parent, dependsOn: [namespace] };
  const bucketKeys = {
    [bucketSecretKeys.accessKeyId]: backupKeys.backupAccessKeyId,
    [bucketSecretKeys.secretKey]: backupKeys.backupSecretKey,
  };
  const secret = createSecret(`${name}-snapshot`, snapshotSecret, bucketKeys, inNamespace);
  const account = createAccount(name, accounts.snapshot, inNamespace);
  new k8s.batch.v1.CronJob(
    `${name}-snapshot`,
    {
      metadata: { name: "vault-snapshot", namespace: vaultNamespace },
      spec: snapshotSpec(flavors[flavor], snapshots, placementOf(settings)),
    },
    { parent, dependsOn: [initialization, secret, account] },
  );
}

function createAccount(
  name: string,
  accountName: string,
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.ServiceAccount {
  const metadata = { name: accountName, namespace: vaultNamespace };
  return new k8s.core.v1.ServiceAccount(`${name}-${accountName}`, { metadata }, opts);
}

function createSecret(
  resourceName: string,
  objectName: string,
  stringData: SecretData,
  opts: pulumi.CustomResourceOptions,
): k8s.core.v1.Secret {
  const metadata = { name: objectName, namespace: vaultNamespace };
  const hasData = Object.keys(stringData).length > 0;
  return new k8s.core.v1.Secret(
    resourceName,
    hasData ? { metadata, stringData } : { metadata },
    opts,
  );
}
