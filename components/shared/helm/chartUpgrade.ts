import * as pulumi from "@pulumi/pulumi";
import type { InstalledChart } from "../../../catalog";
import { parseVersion } from "../../../base/versions";
import { resourceHook } from "../run/hooks";
import type { ClusterProvider } from "../kubernetes/clusterProvider";
import { applyDefinitions } from "./chartDefinitions";

/** The error for an upgrade that skips a minor version; undefined for any other. */
export function skippedVersionError(
  { name, version }: Pick<InstalledChart, "name" | "version">,
  installed: string,
): string | undefined {
  const [old, next] = [parseVersion(installed), parseVersion(version)];
  const skips =
    next.major === old.major
      ? next.minor > old.minor + 1
      : next.major > old.major && next.minor > 0;
  if (!skips) return undefined;
  return (
    `chart ${name}: upgrade one minor version at a time, got ${version} for ${installed}. ` +
    "Fix: take the releases in between first (docs/operate/updates.md#charts)"
  );
}

/** Hooks that run before the version of a release changes, as its entry in the catalogue requires. */
export function upgradeHooks(
  name: string,
  chart: InstalledChart,
  provider: ClusterProvider,
): pulumi.ResourceHook[] {
  const checkVersion = ({ oldInputs }: pulumi.ResourceHookArgs): void => {
    const message = skippedVersionError(chart, String(oldInputs?.["version"]));
    if (message !== undefined) throw new Error(message);
  };
  const updateDefinitions = async ({ oldInputs }: pulumi.ResourceHookArgs): Promise<void> => {
    if (oldInputs?.["version"] === chart.version) return;
    console.error(`${chart.name}: applying the CRDs of ${chart.version}`);
    await provider.connect((api) => applyDefinitions(api, chart));
  };
  const { oneMinorAtATime, hasCrdsDirectory } = chart.nextVersion;
  return [
    ...(oneMinorAtATime ? [resourceHook(`${name}-version`, checkVersion, { onDryRun: true })] : []),
    ...(hasCrdsDirectory ? [resourceHook(`${name}-crds`, updateDefinitions)] : []),
  ];
}
