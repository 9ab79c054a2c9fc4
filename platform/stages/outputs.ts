// @lazyImports
import { GaleraDns } from "../../components/galeraDns";
import { GpuInference } from "../../components/gpuInference";
import { EtcdSnapshots } from "../../components/hybridCluster/etcdSnapshots";
import { backupIdentity } from "../../components/shared/uploads/sealBackup";
import { failureImpactSummary } from "../settings/failureImpact";
import type { Applications } from "./applications";
import type { Stack } from "./load";
import type { Services } from "./services";

/** The outputs of the stack, by name. */
export type StackOutputs = Readonly<Record<string, unknown>>;

/** What the program has created after the cluster. */
interface Created {
  readonly dns: GaleraDns | undefined;
  readonly etcdSnapshots: EtcdSnapshots;
  readonly services: Services;
  readonly inference: GpuInference | undefined;
  readonly applications: Applications;
}

export function stackOutputs(
  { settings, cluster, fixedSettings }: Stack,
  { dns, etcdSnapshots, services, inference, applications }: Created,
): StackOutputs {
  const { vault } = services;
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
