import { cilium, oldestKubernetesOfCilium } from "../../../catalog/cilium";
import type { ClusterVersions } from "../../../config/deployed/state/versions";
import { isOlder, minorOf } from "../../../base/versions";
import {
  endOfKubernetesSupport,
  newestTalos,
  talosReleaseOf,
} from "../../../catalog/talosVersions";

interface RunningCluster {
  readonly stack: string;
  readonly hasVps: boolean;
}

/** Names a Talos without security updates, with the way to the newest one. */
function talosLines(
  { talosVersion, kubernetesVersion }: ClusterVersions,
  running?: RunningCluster,
): readonly string[] {
  const end = talosReleaseOf(talosVersion)?.endOfSupport;
  if (end === undefined) return [];
  const newest = minorOf(newestTalos);
  const [oldest = ""] = talosReleaseOf(newestTalos)?.kubernetes ?? [];
  const first = isOlder(kubernetesVersion, oldest) ? `raise Kubernetes to ${oldest}, then ` : "";
  const lines = [
    `Talos ${minorOf(talosVersion)} gets no security updates: they ended on ${end}`,
    `  Talos ${newest} gets them. There is no way back from it.`,
    `  To use it, ${first}set 'talosVersion: ${newestTalos}' in hybrid:cluster${running ? "" : " before 'hybrid up'"}.`,
  ];
  if (running === undefined) return lines;
  const { stack, hasVps } = running;
  const snapshot = `'hybrid up --stack ${stack}', which creates the snapshot and stops,\n    and `;
  return [
    ...lines,
    `  A running cluster then needs ${hasVps ? snapshot : ""}'hybrid upgrade --stack ${stack}' (docs/operate/operations.md#upgrade-talos-and-kubernetes).`,
  ];
}

function kubernetesLines({ kubernetesVersion }: ClusterVersions): readonly string[] {
  const end = endOfKubernetesSupport(kubernetesVersion);
  if (end === undefined) return [];
  return [
    `Kubernetes ${minorOf(kubernetesVersion)} gets no security updates: they ended on ${end} (docs/operate/operations.md#upgrade-talos-and-kubernetes)`,
  ];
}

const ciliumLines = ({ kubernetesVersion }: ClusterVersions): readonly string[] =>
  isOlder(kubernetesVersion, oldestKubernetesOfCilium)
    ? [
        `Cilium ${minorOf(cilium.version)} is not tested with Kubernetes ${minorOf(kubernetesVersion)}, only with ${oldestKubernetesOfCilium} and newer`,
      ]
    : [];

/**
 * A paragraph on the versions without security updates. Empty if both get them.
 *
 * @param running absent if it is certain that nothing is deployed
 */
export function supportLines(
  versions: ClusterVersions,
  running?: RunningCluster,
): readonly string[] {
  const lines = [
    ...talosLines(versions, running),
    ...kubernetesLines(versions),
    ...ciliumLines(versions),
  ];
  return lines.length === 0 ? [] : ["", ...lines];
}
