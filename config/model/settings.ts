import { valueAt } from "../base/values";
import { withAbsentHome } from "../sections/absentKeys";
import type { CoreSettings, Settings } from "../sections/settings";
import { extendBy, inOrderOfFeatures, resolveApps } from "./apps/resolve";
import { resolvedAppsOf, withResolvedApps } from "./apps/resolved";
import { withBackupSettings } from "./backups/destination";
import { type EnabledFeature, withSections } from "./features/enabled";
import type { Features } from "./features/feature";
import { plansOf } from "./features/plans";
import { hasSite } from "./nodes/topology";

interface Derived<Result> {
  readonly settings: Result;
  /** What extensions and plans have thrown. They may rely on the checks, which run after them. */
  readonly failures: readonly unknown[];
}

function attempt<Result>(failures: unknown[], run: () => readonly Result[]): readonly Result[] {
  try {
    return run();
  } catch (error) {
    failures.push(error);
    return [];
  }
}

/**
 * Without the internet, a node that reboots finds no KubeSpan peers. In one LAN it can reach them without the
 * tunnel.
 */
function withShapeDefaults(core: CoreSettings, written: unknown): CoreSettings {
  const isSet = valueAt(written, "cluster", "allowDownPeerBypass") !== undefined;
  if (isSet || hasSite(core, "vps")) return core;
  return { ...core, cluster: { ...core.cluster, allowDownPeerBypass: true } };
}

/** Adds the defaults that depend on other settings, and resolves each application. */
export function resolveSettings(
  parsed: CoreSettings,
  written: unknown,
  enabled: readonly EnabledFeature[],
): Derived<CoreSettings> {
  const core = withBackupSettings(withShapeDefaults(parsed, written));
  let entries: CoreSettings["apps"] | undefined;
  const extend = extendBy(withSections(enabled), {
    ...withAbsentHome(core),
    // For a feature that also reads the other applications.
    get apps() {
      return (entries ??= withResolvedApps(core, resolveApps(core)).apps);
    },
  });
  const failures: unknown[] = [];
  const apps = resolveApps(core, (app) => attempt(failures, () => extend(app)));
  return { settings: withResolvedApps(core, apps), failures };
}

/** Adds the plans of the features whose own checks have passed. */
export function planSettings(
  resolved: Derived<CoreSettings>,
  accepted: readonly EnabledFeature[],
  features?: Features,
): Derived<Settings> {
  const core = resolved.settings;
  const failures = [...resolved.failures];
  const plans = attempt(failures, () => plansOf(accepted, withAbsentHome(core), features));
  const planned: Settings = plans.length > 0 ? { ...core, features: plans } : core;
  const apps = resolvedAppsOf(core).map((app) => inOrderOfFeatures(app, planned));
  return { settings: withResolvedApps(planned, apps), failures };
}
