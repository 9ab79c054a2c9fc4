// @lazyImports
import { loadConfig, type LoadedConfig } from "../../config/load";
import { type VendorProviders, vendorProviders } from "../machines/vendorProviders";
import type { FixedSettings } from "../../config/deployed/changes/fixedSettings";
import { HybridCluster } from "../hybridCluster";
import type { Features } from "../../config/model/features/feature";
import { providePlatform } from "../run/platform";
import { clusterPlatform } from "../../platform/clusterPlatform";
import { requireCheckpoints } from "../run/checkpoints";
import { requireMigratedState } from "../run/migration";
import { reportVolumeProblems } from "../apps/guard";
import { guardChanges } from "../guards/changeGuard";
import { refuse } from "../../config/problems/refusal";

/** The stack file, and what the program creates from it before the cluster. */
export interface LoadedStack extends LoadedConfig {
  readonly providers: VendorProviders;
  /** The stack output of that name. */
  readonly fixedSettings: Promise<FixedSettings>;
}

/** The same, with the cluster. */
export interface Stack extends LoadedStack {
  readonly cluster: HybridCluster;
}

/** Loads and validates the stack file, starts the guard of changes, and creates the vendors' providers. */
export function loadStack(features: Features): LoadedStack {
  providePlatform(() => clusterPlatform);
  requireCheckpoints();
  requireMigratedState();
  const config = loadConfig(reportVolumeProblems, features);
  // Before the first resource, which waits for it.
  const fixedSettings = guardChanges(config.settings, config.upgrade).catch(refuse);
  return { ...config, fixedSettings, providers: vendorProviders(config.settings, config.secrets) };
}
