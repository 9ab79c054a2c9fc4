import type { ClusterVersions } from "../../../config/deployed/state/versions";
import { isOlder, minorOf, newestTalos, talosReleaseOf } from "../../../config/base/versions";

interface RunningCluster {
  readonly stack: string;
  readonly hasVps: boolean;
}

/**
 * A paragraph on a Talos without security updates, with the way to the newest one. Empty for any other Talos.
 *
 * @param running absent if it is certain that nothing is deployed
 */
export function talosSupportLines(
  { talosVersion, kubernetesVersion }: ClusterVersions,
  running?: RunningCluster,
): readonly string[] {
  const end = talosReleaseOf(talosVersion)?.endOfSupport;
  if (end === undefined) return [];
  const newest = minorOf(newestTalos);
  const [oldest = ""] = talosReleaseOf(newestTalos)?.kubernetes ?? [];
  const first = isOlder(kubernetesVersion, oldest) ? `raise Kubernetes to ${oldest}, then ` : "";
  const lines = [
    "",
    `Talos ${minorOf(talosVersion)} gets no security updates: they ended on ${end}`,
    `  Talos ${newest} gets them. It has never run with this project, and there is no way back from it.`,
    `  To use it, ${first}set 'talosVersion: ${newestTalos}' in hybrid:cluster${running ? "" : " before 'hybrid up'"}.`,
  ];
  if (running === undefined) return lines;
  const { stack, hasVps } = running;
  const snapshot = `'hybrid up --stack ${stack}', which creates the snapshot and stops,\n    and `;
  return [
    ...lines,
    `  A running cluster then needs ${hasVps ? snapshot : ""}'hybrid upgrade --stack ${stack}' (docs/upgrades.md).`,
  ];
}
