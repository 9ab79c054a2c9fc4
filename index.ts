import * as pulumi from "@pulumi/pulumi";
import { App } from "./components/app";
import { guardApps, reportVolumeProblems } from "./components/apps/guard";
import { registryCredentials } from "./components/apps/registry";
import { type CustomContext, runCustom } from "./components/custom";
import { EtcdSnapshots } from "./components/etcdSnapshots";
import { createFeatures } from "./components/features/createFeatures";
import { GaleraDns } from "./components/galeraDns";
import { guardChanges } from "./components/gate/changeGuard";
import { GpuInference } from "./components/gpuInference";
import { HybridCluster } from "./components/hybridCluster";
import { PersistentAuth } from "./components/persistentAuth";
import { withHelmValues } from "./components/platform/charts";
import { sharedGateway } from "./components/platform/sharedGateway";
import { ProviderDns } from "./components/providerDns";
import { failureImpactSummary } from "./config/planning/failureImpact";
import { Vault } from "./components/vault";
import { vendorProviders } from "./components/vendorProviders";
import { gatewayApiChart } from "./config/gatewayApiChart";
import { loadConfig } from "./config/load";
import { hasSite } from "./config/planning/topology";
import { features } from "./features";

const { settings, secrets, upgrade } = loadConfig(reportVolumeProblems, features);
const { cluster } = settings;
// Before the first resource, which waits for it.
export const fixedSettings = guardChanges(settings, upgrade);
pulumi.runtime.registerStackTransformation(withHelmValues(settings.helmValues));

const providers = vendorProviders(settings, secrets);

// Not a child of the cluster: a recreated cluster needs the same keys.
const auth = new PersistentAuth(`${cluster.name}-auth`, {
  talosVersion: cluster.talosVersion,
  sealingCertificate: secrets.sealingCertificate,
  sealingPrivateKey: secrets.sealingPrivateKey,
  unsealKeyCount: settings.vault.unseal.keyNumber,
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
const backupKeys = secrets.backup;

const dns =
  settings.dns.zones.length === 0
    ? undefined
    : new GaleraDns(
        `${cluster.name}-dns`,
        { settings, backupKeys, credentials: auth, nodes: hybrid.nodes, dependsOn: platform },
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
  { settings, backupKeys, dependsOn: platform },
  inCluster,
);
const { hostname } = settings.inference;
const inference =
  hostname === undefined
    ? undefined
    : new GpuInference(
        `${cluster.name}-inference`,
        { settings, hostname, dependsOn: [...platform, ...vault.ready] },
        inCluster,
      );

const enabled = createFeatures(
  { settings, secrets, directory: __dirname },
  { ...inCluster, dependsOn: [...platform, vault] },
);

const registry = registryCredentials(`${cluster.name}-registry`, settings);
const appArgs = {
  settings,
  configSecrets: { ...secrets.apps, ...registry?.configSecrets },
  backupSecrets: secrets.backup && { ...secrets.backup, password: auth.appBackupPassword },
};
const appOptions = {
  ...inCluster,
  dependsOn: [...platform, ...vault.ready, ...enabled.components],
};
const createApp: CustomContext["createApp"] = (app, opts) =>
  new App(
    `${cluster.name}-app-${app.name ?? app.use ?? ""}`,
    { ...appArgs, app },
    pulumi.mergeOptions(appOptions, opts),
  );
const apps = settings.apps.map((app) => [app.name, createApp(app)] as const);

export const { nodes, endpoints, kubeconfig, talosconfig, mtu } = hybrid;
export const survival = failureImpactSummary(settings);
export const nameServers = dns?.nameServers;
export const dsCommands = dns?.dsCommands;
export const backups = { dns: dns?.backups, secrets: vault.backups, etcd: etcd.backups };
export const inferenceUrl = inference?.url;
export const registryPassword = registry?.password;
export const appUrls = Object.fromEntries(apps.map(([name, { urls }]) => [name, urls]));
// Each enabled feature can have a stack output, which is named like its section.
Object.assign(module.exports, enabled.outputs);
export const custom = runCustom(__dirname, {
  settings,
  cluster: hybrid,
  inCluster: appOptions,
  providers,
  createApp,
});
guardApps(settings, custom);
