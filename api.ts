// @lazyImports
import { providePlatform } from "./components/shared/run/platform";
import { features } from "./platform/features";
import { clusterPlatform } from "./platform/stages/clusterPlatform";

/* What `import … from "hybrid"` gives. The policy pack is `hybrid/policies`: docs/pulumi/custom-code.md. */

// The settings and the state of a HybridCluster can have applications. Only then does it load the platform.
providePlatform(() => clusterPlatform(features));

export { hybridStack } from "./program";
export type { StackOutputs } from "./components/hybridCluster/outputs";
export { createPlatform, type Platform, type PlatformArgs } from "./platform/stages/createPlatform";
export { App, type AppArgs } from "./platform/apps/components/app";
export type { HybridClusterInputs } from "./components/hybridCluster/arguments";
export type { ClusterSecrets } from "./components/hybridCluster/secrets";
export type { CustomContext } from "./platform/stages/custom";
export { EtcdSnapshots } from "./components/hybridCluster/etcdSnapshots";
export { GaleraDns } from "./components/galeraDns";
export { guardChanges } from "./components/hybridCluster/guards/changeGuard";
export { GpuInference, type InferenceInCluster } from "./components/gpuInference";
export { homeAccess } from "./platform/homeAccess/components/homeAccess";
export { HybridCluster } from "./components/hybridCluster";
export type { InCluster } from "./components/hybridCluster/inCluster";
export { type MockedResource, type MockedRun, setMocks } from "./components/shared/run/mocks";
export { PersistentAuth, type PersistentAuthArgs } from "./components/hybridCluster/persistentAuth";
export {
  sharedGateway,
  type SharedGatewayArgs,
} from "./components/hybridCluster/services/sharedGateway";
export { ProviderDns } from "./components/galeraDns/providerDns";
export { TalosNode, type WorkerArgs } from "./components/talosNode";
export { Vault } from "./components/vault";
export type { WrittenApp } from "./platform/apps/section";
export { loadConfig, type Secrets } from "./platform/stackFile/load";
export type { ClusterSettings, Settings } from "./platform/settings/schema";
