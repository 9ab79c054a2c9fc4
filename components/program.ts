// @lazyImports
import { gatewayApiChart } from "../config/base/kubernetes/gatewayApiChart";
import { loadConfig } from "../config/load";
import { failureImpactSummary } from "../config/model/cluster/failureImpact";
import type { Features } from "../config/model/features/feature";
import { orRefuse, refuse } from "../config/problems/refusal";
import { reportVolumeProblems } from "./apps/guard";
import { guardChanges } from "./guards/changeGuard";
import { HybridCluster } from "./hybridCluster";
import { vendorProviders } from "./machines/vendorProviders";
import { watchForBackups } from "./protection/backups";
import { requireCheckpoints } from "./run/checkpoints";
import { requireMigratedState } from "./run/migration";
import { createApplications } from "./stack/applications";
import { createServices } from "./stack/services";
import { markCluster } from "./stack/stackMark";
import { backupIdentity } from "./uploads/sealBackup";

/** The outputs of the stack, by name. */
export type StackOutputs = Readonly<Record<string, unknown>>;

/** Creates everything that the stack file describes, and the resources of `custom/index.ts`. */
export const createProgram = (features: Features): StackOutputs =>
  orRefuse(() => createResources(features));

function createResources(features: Features): StackOutputs {
  requireCheckpoints();
  requireMigratedState();
  const { settings, secrets, upgrade } = loadConfig(reportVolumeProblems, features);
  const { name } = settings.cluster;
  // Before the first resource, which waits for it.
  const fixedSettings = guardChanges(settings, upgrade).catch(refuse);

  const providers = vendorProviders(settings, secrets);
  const cluster = new HybridCluster(
    name,
    {
      settings,
      gatewayApiChart: gatewayApiChart(),
      // `createServices` creates it, after the DNS that its certificates need.
      hasGateway: false,
      upgrade,
    },
    { providers: Object.values(providers) },
  );
  markCluster(`${name}-mark`, {
    provider: cluster.kubernetes,
    parent: cluster,
    dependsOn: [...cluster.platform],
  });

  const stack = { settings, secrets, cluster };
  const takeBackups = watchForBackups(settings);
  const services = createServices(stack);
  const applications = createApplications(stack, services, providers, takeBackups);

  const { dns, vault, etcdSnapshots, inference } = services;
  return withoutUndefined({
    fixedSettings,
    nodes: cluster.nodes,
    endpoints: cluster.endpoints,
    kubeconfig: cluster.kubeconfig,
    talosconfig: cluster.talosconfig,
    mtu: cluster.mtu,
    survival: failureImpactSummary(settings),
    nameServers: dns?.nameServers,
    dsCommands: dns?.dsCommands,
    backups: { dns: dns?.backups, secrets: vault.backups, etcd: etcdSnapshots.backups },
    backupIdentity: (settings.backup ?? settings.dns.backup) && backupIdentity(cluster.auth.keys),
    vaultSetup: vault.setup,
    inferenceUrl: inference?.url,
    registryPassword: applications.registryPassword,
    appUrls: applications.urls,
    // Each enabled feature can have a stack output, which is named like its section.
    ...services.features.outputs,
    custom: applications.custom,
  });
}

/** Pulumi warns of each undefined output, such as that of a service which the stack does not have. */
function withoutUndefined(outputs: StackOutputs): StackOutputs {
  return Object.fromEntries(Object.entries(outputs).filter(([, value]) => value !== undefined));
}
