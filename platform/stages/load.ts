// @lazyImports
import { guardChanges } from "../../components/hybridCluster/guards/changeGuard";
import { requireCheckpoints } from "../../components/shared/run/checkpoints";
import { requireMigratedState } from "../../components/shared/run/migration";
import { providePlatform } from "../../components/shared/run/platform";
import {
  type VendorProviders,
  vendorProviders,
} from "../../components/talosNode/machines/vendorProviders";
import { refuse } from "../../config/problems/refusal";
import { reportVolumeProblems } from "../apps/components/guard";
import type { Features } from "../plans/feature";
import { loadConfig, type LoadedConfig } from "../stackFile/load";
import { clusterPlatform } from "./clusterPlatform";

/** The stack file, and what the program creates from it before the cluster. */
export interface LoadedStack extends LoadedConfig {
  readonly providers: VendorProviders;
}

/** Loads and validates the stack file, starts the guard of changes, and creates the vendors' providers. */
export function loadStack(features: Features): LoadedStack {
  providePlatform(() => clusterPlatform(features));
  requireCheckpoints();
  requireMigratedState();
  const config = loadConfig(reportVolumeProblems, features);
  // Before the first resource, which waits for it.
  void guardChanges(config.settings, config.upgrade).catch(refuse);
  return { ...config, providers: vendorProviders(config.settings, config.secrets) };
}
