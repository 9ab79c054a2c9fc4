// @lazyImports
import { GaleraDns } from "./components/galeraDns";
import { ProviderDns } from "./components/galeraDns/providerDns";
import { GpuInference } from "./components/gpuInference";
import { HybridCluster } from "./components/hybridCluster";
import { EtcdSnapshots } from "./components/hybridCluster/etcdSnapshots";
import type { StackOutputs } from "./components/hybridCluster/outputs";
import { sharedGateway } from "./components/hybridCluster/services/sharedGateway";
import { Vault } from "./components/vault";
import { orRefuse } from "./config/problems/refusal";
import { gatewayApiChart } from "./config/run/gatewayApiChart";
import { features } from "./platform/features";
import type { Features } from "./platform/plans/feature";
import { createPlatform } from "./platform/stages/createPlatform";
import { loadStack } from "./platform/stages/load";
import { runOwnCode } from "./platform/stages/ownCode";

/** The whole program: creates everything that the stack file describes, and the resources of `custom/index.ts`. */
export const hybridStack = (): StackOutputs => createProgram(features);

/** The same with another list of features. An error refuses the run, also if the caller catches it. */
export const createProgram = (list: Features): StackOutputs => orRefuse(() => compose(list));

function compose(list: Features): StackOutputs {
  const { settings, upgrade, providers } = loadStack(list);
  const { name } = settings.cluster;

  // HybridCluster creates a TalosNode for each entry of `settings.nodes`.
  const cluster = new HybridCluster(
    name,
    { settings, gatewayApiChart: gatewayApiChart(), hasGateway: false, upgrade },
    { providers: Object.values(providers) },
  );

  // The certificates of the Gateway need the DNS.
  const hasZones = settings.dns.zones.length > 0;
  const dns = hasZones ? new GaleraDns(`${name}-dns`, { cluster }) : undefined;
  const providerDns = settings.dns.provider && new ProviderDns(`${name}-dns-provider`, { cluster });
  const nameServers = [dns, providerDns].filter((component) => component !== undefined);
  sharedGateway(`${name}-network`, { cluster, dependsOn: nameServers });

  const vault = new Vault(`${name}-vault`, { cluster });
  new EtcdSnapshots(`${name}-etcd`, { cluster });

  const { loginSecret, inCluster, createApp } = createPlatform({ cluster, vault, dns });
  if (settings.inference.hostname)
    new GpuInference(`${name}-inference`, { cluster, vault, loginSecret });

  const custom = runOwnCode({ settings, cluster, providers, inCluster, createApp });
  return { ...cluster.outputs, custom };
}
