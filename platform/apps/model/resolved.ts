import type { AppSettings } from "../section";
import type { ValidParts } from "../../../config/sections/values/validParts";
import { valueAt } from "../../../base/values";
import type { ResolvedApp } from "./app";
import { type ClusterFacts, resolveApps } from "./resolve";

/*
 * `validate` resolves each application, and everything else reads that result here. It is no key of the settings,
 * because owners copy and change those: the key would then be stale.
 */

interface WithApps {
  readonly apps?: ValidParts<AppSettings[]> | undefined;
}

const inputsOf = (settings: WithApps): string =>
  JSON.stringify(
    [
      "apps",
      "certificates",
      "inference",
      "network",
      "nodes",
      "sharedStorage",
      "shares",
      "sites",
      "smtp",
    ].map((key) => valueAt(settings, key)),
  );

/** By the section `apps`. */
const results = new WeakMap<object, { inputs: string; resolved: readonly ResolvedApp[] }>();

/** The settings with the results for their applications. */
export function withResolvedApps<Given extends WithApps>(
  settings: Given,
  resolved: readonly ResolvedApp[],
): Given {
  const entries = new Map(resolved.map(({ path, entry }) => [path, entry]));
  const apps = (settings.apps ?? []).map((own, index) => entries.get(`apps[${index}]`) ?? own);
  const result = { ...settings, apps };
  results.set(apps, { inputs: inputsOf(result), resolved });
  return result;
}

/** Undefined for settings that `validate` has not returned, or that were changed afterwards. */
export function knownAppsOf(settings: WithApps): readonly ResolvedApp[] | undefined {
  const result = settings.apps && results.get(settings.apps);
  return result && result.inputs === inputsOf(settings) ? result.resolved : undefined;
}

/**
 * The applications with a valid name.
 *
 * @typeParam Keys the values of a feature's `appKeys`. The schema has parsed them, and invalid ones are absent.
 */
export function resolvedAppsOf<Keys = unknown>(settings: WithApps): readonly ResolvedApp<Keys>[] {
  const resolved = knownAppsOf(settings) ?? resolveApps(settings as ClusterFacts);
  return resolved as readonly ResolvedApp<Keys>[];
}

/** As `resolvedAppsOf`, only the applications. */
export const appsIn = <Keys = unknown>(settings: WithApps): readonly ResolvedApp<Keys>["app"][] =>
  resolvedAppsOf<Keys>(settings).map(({ app }) => app);
