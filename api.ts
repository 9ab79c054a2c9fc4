// @lazyImports
import { providePlatform } from "./components/run/platform";
import { clusterPlatform } from "./platform/clusterPlatform";

/* What `import … from "hybrid"` gives. The policy pack is `hybrid/policies`: docs/pulumi/custom-code.md. */

// The settings and the state of a HybridCluster can have applications. Only then does it load the platform.
providePlatform(() => clusterPlatform);

export { hybridStack } from "./program";
export type { StackOutputs } from "./components/stack/outputs";
export { App, type AppArgs } from "./components/app";
export type { HybridClusterInputs } from "./components/cluster/defaults";
export type { ClusterSecrets } from "./components/cluster/secrets";
export type { CustomContext } from "./components/stack/custom";
export { EtcdSnapshots } from "./components/services/etcdSnapshots";
export { GaleraDns } from "./components/galeraDns";
export { guardChanges } from "./components/guards/changeGuard";
export { GpuInference, type InferenceInCluster } from "./components/gpuInference";
export { homeAccess } from "./components/home/homeAccess";
export { HybridCluster } from "./components/hybridCluster";
export type { InCluster } from "./components/services/inCluster";
export { type MockedResource, type MockedRun, setMocks } from "./components/run/mocks";
export { PersistentAuth, type PersistentAuthArgs } from "./components/cluster/persistentAuth";
export { sharedGateway, type SharedGatewayArgs } from "./components/platform/sharedGateway";
export { ProviderDns } from "./components/services/providerDns";
export { TalosNode, type WorkerArgs } from "./components/talosNode";
export { Vault } from "./components/vault";
export type { WrittenApp } from "./config/sections/app";
export { loadConfig, type Secrets } from "./config/load";
export type { Settings } from "./config/sections/settings";
export type { ClusterSettings } from "./config/settingsInCode";
