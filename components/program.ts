// @lazyImports
import * as pulumi from "@pulumi/pulumi";
import { isExternal } from "../config/model/apps/external";
import { featuresUsedBy } from "../config/model/features/needs";
import type { Features } from "../config/model/features/feature";
import { gatewayApiChart } from "../config/base/kubernetes/gatewayApiChart";
import { loadConfig } from "../config/load";
import { failureImpactSummary } from "../config/model/cluster/failureImpact";
import { hasSite } from "../config/model/nodes/topology";
import { orRefuse, refuse } from "../config/problems/refusal";
import { projectDirectory } from "../config/base/root";
import { smtpPasswordKey } from "../config/base/secrets/coreSecrets";
import { fullKey } from "../config/file/stackKeys";
import { generatorContract } from "../config/model/nodes/talosLibrary";
import { App, type AppArgs } from "./app";
import { backUpExports } from "./apps/exportBackups";
import { allDeclared } from "./routing/declarations";
import { guardApps, reportVolumeProblems } from "./apps/guard";
import { keepRemovedNamespaces } from "./apps/keptNamespaces";
import { registryCredentials } from "./apps/registry";
import { prepareVolumeBackups } from "./apps/volumeBackups";
import { claimBackups } from "./backup/claims/claimBackups";
import { objectBackups } from "./backup/objects";
import { type CustomContext, runCustom } from "./stack/custom";
import { EtcdSnapshots } from "./services/etcdSnapshots";
import { createFeatures, createFirstFeatures, prerequisitesOf } from "./features/createFeatures";
import { GaleraDns } from "./galeraDns";
import { guardChanges } from "./guards/changeGuard";
import { GpuInference } from "./gpuInference";
import { homeAccess } from "./home/homeAccess";
import { HybridCluster } from "./hybridCluster";
import { PersistentAuth } from "./cluster/persistentAuth";
import { withHelmValues } from "./helm/charts";
import { backupIdentity } from "./uploads/sealBackup";
import { sharedGateway } from "./platform/sharedGateway";
import { markCluster } from "./stack/stackMark";
import { ProviderDns } from "./services/providerDns";
import { Vault } from "./vault";
import { createLoginJob } from "./vault/loginJob";
import { vendorProviders } from "./machines/vendorProviders";
import { requireCheckpoints } from "./run/checkpoints";

/** The outputs of the stack, by name. */
export type StackOutputs = Readonly<Record<string, unknown>>;

/** Creates everything that the stack file describes, and the resources of `custom/index.ts`. */
export const createProgram = (features: Features): StackOutputs =>
  orRefuse(() => createResources(features));

function createResources(features: Features): StackOutputs {
  requireCheckpoints();
  const { settings, secrets, upgrade } = loadConfig(reportVolumeProblems, features);
  const { cluster } = settings;
  // Before the first resource, which waits for it.
  const fixedSettings = guardChanges(settings, upgrade).catch(refuse);
  pulumi.runtime.registerStackTransformation(withHelmValues(settings.helmValues));

  const providers = vendorProviders(settings, secrets);

  // Not a child of the cluster: a recreated cluster needs the same keys.
  const auth = new PersistentAuth(`${cluster.name}-auth`, {
    talosVersion: generatorContract,
    sealingCertificate: secrets.sealingCertificate,
    sealingPrivateKey: secrets.sealingPrivateKey,
    unsealKeyCount: settings.vault.unseal.keyNumber,
    keyNumbers: settings.keyNumbers,
  });

  const hybrid = new HybridCluster(
    cluster.name,
    {
      settings,
      auth,
      hcloudCsiToken: hasSite(settings, "vps") ? secrets.hcloudCsiToken : undefined,
      gatewayApiChart: gatewayApiChart(),
      hasGateway: false,
      upgrade,
    },
    { providers: Object.values(providers) },
  );
  const { network, platform } = hybrid;
  const inCluster = { provider: hybrid.kubernetes };
  markCluster(`${cluster.name}-mark`, { ...inCluster, parent: hybrid, dependsOn: [...platform] });
  const backupKeys = secrets.backup;

  const featureArgs = { settings, secrets, seed: auth.unsealKeys[0], keys: auth.keys };
  const firstFeatures = createFirstFeatures(featureArgs, { ...inCluster, dependsOn: platform });
  // Admission checks what an operator creates, until its policies skip the operator's namespaces.
  const beforeOperators = [...platform, ...prerequisitesOf(firstFeatures)];

  const dns =
    settings.dns.zones.length === 0
      ? undefined
      : new GaleraDns(
          `${cluster.name}-dns`,
          {
            settings,
            backupKeys,
            credentials: auth,
            nodes: hybrid.nodes,
            dependsOn: beforeOperators,
          },
          inCluster,
        );
  const providerDns =
    secrets.dnsToken &&
    new ProviderDns(
      `${cluster.name}-dns-provider`,
      { settings, token: secrets.dnsToken, dependsOn: platform },
      inCluster,
    );
  sharedGateway(`${cluster.name}-network`, {
    settings,
    network,
    nodes: hybrid.nodes,
    dependsOn: [dns, providerDns].filter((one) => one !== undefined),
  });

  const vault = new Vault(
    `${cluster.name}-vault`,
    { settings, backupKeys, auth, secrets: secrets.vault, dependsOn: platform },
    inCluster,
  );
  const etcd = new EtcdSnapshots(
    `${cluster.name}-etcd`,
    { settings, backupKeys, keys: auth.keys, dependsOn: platform },
    inCluster,
  );

  const backupSecrets = secrets.backup && { ...secrets.backup, password: auth.appBackupPassword };
  if (settings.appBackups !== undefined) {
    prepareVolumeBackups(settings, backupSecrets, { ...inCluster, dependsOn: [...platform] });
  }

  if (settings.backup !== undefined) {
    claimBackups(settings);
    objectBackups(settings, auth.keys);
  }

  const enabled = createFeatures(
    { ...featureArgs, namespaceOwners: { dns } },
    { ...inCluster, dependsOn: [...platform, vault] },
    firstFeatures,
  );
  const featureSecrets = enabled.components.flatMap(({ sharedSecrets }) => sharedSecrets);
  createLoginJob(`${cluster.name}-vault-login`, settings, featureSecrets, {
    ...inCluster,
    dependsOn: [vault, ...enabled.components.flatMap((one) => one.neededBy())],
  });

  const { hostname } = settings.inference;
  const inference =
    hostname === undefined
      ? undefined
      : new GpuInference(
          `${cluster.name}-inference`,
          { settings, hostname, featureSecrets, dependsOn: [...beforeOperators, ...vault.ready] },
          inCluster,
        );

  const registry = registryCredentials(`${cluster.name}-registry`, settings);
  const smtpPassword = secrets.features[smtpPasswordKey];
  const appArgs = {
    settings,
    configSecrets: {
      ...secrets.apps,
      ...registry?.configSecrets,
      ...(smtpPassword && { [fullKey(smtpPasswordKey)]: smtpPassword }),
    },
    featureSecrets,
    backupSecrets,
  };
  const after = (used: readonly pulumi.Resource[]): CustomContext["inCluster"] => ({
    ...inCluster,
    dependsOn: [...platform, ...vault.ready, ...used],
  });
  const dependenciesOf: AppArgs["dependenciesOf"] = (resolved) => {
    const used = featuresUsedBy(resolved, settings);
    return enabled.components
      .filter(
        ({ sharedSecrets }, index) =>
          used[index] === true ||
          sharedSecrets.some(({ namespace }) => namespace === resolved.app.name),
      )
      .flatMap((one) => one.neededBy(resolved.app.name));
  };
  const beforeAll = enabled.components.filter(
    (_, index) => settings.features?.[index]?.plan.precedesApps,
  );
  homeAccess(`${cluster.name}-home`, settings, after(beforeAll));
  backUpExports(`${cluster.name}-exports`, settings, after(beforeAll));
  const createApp: CustomContext["createApp"] = (app, opts) =>
    new App(
      `${cluster.name}-app-${app.name ?? app.use ?? ""}`,
      { ...appArgs, app, dependenciesOf },
      pulumi.mergeOptions(after([]), opts),
    );
  const apps = settings.apps.map((app) => [app.name, createApp(app)] as const);

  const withoutPods = apps.flatMap(([, app], index) =>
    isExternal(settings.apps[index] ?? {}) ? app : [],
  );
  const custom = runCustom(projectDirectory(), {
    settings,
    cluster: hybrid,
    inCluster: after([...enabled.components, ...withoutPods]),
    providers,
    createApp,
  });
  guardApps(settings, custom);
  // `guardApps` reports a failure of the owner's code.
  allDeclared(settings).then(
    () => auth.keys.warnOfUnusedNumbers(),
    () => undefined,
  );
  void keepRemovedNamespaces(settings, inCluster);

  const { nodes, endpoints, kubeconfig, talosconfig, mtu } = hybrid;
  const outputs: StackOutputs = {
    fixedSettings,
    nodes,
    endpoints,
    kubeconfig,
    talosconfig,
    mtu,
    survival: failureImpactSummary(settings),
    nameServers: dns?.nameServers,
    dsCommands: dns?.dsCommands,
    backups: { dns: dns?.backups, secrets: vault.backups, etcd: etcd.backups },
    backupIdentity: (settings.backup ?? settings.dns.backup) && backupIdentity(auth.keys),
    vaultSetup: vault.setup,
    inferenceUrl: inference?.url,
    registryPassword: registry?.password,
    appUrls: Object.fromEntries(apps.map(([name, { urls }]) => [name, urls])),
    // Each enabled feature can have a stack output, which is named like its section.
    ...enabled.outputs,
    custom,
  };
  // Pulumi warns of each undefined output, such as that of a service which the stack does not have.
  return Object.fromEntries(Object.entries(outputs).filter(([, value]) => value !== undefined));
}
