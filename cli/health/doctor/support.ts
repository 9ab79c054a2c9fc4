import { isOlder, minorOf } from "../../../base/versions";
import {
  endOfKubernetesSupport,
  newestTalos,
  talosReleaseOf,
} from "../../../catalog/talosVersions";
import { printedChange } from "../../../config/problems/printedFix";
import { runningVersionsOf } from "../../stack/state/clusterVersions";
import { type Check, type Finding, ok, warning } from "../checks/check";

const ended = (running: string, day: string): string =>
  `${running}: security updates for ${minorOf(running)} ended on ${day}`;

function talosFinding(running: string, stack: string): Finding {
  const { release = newestTalos, endOfSupport } = talosReleaseOf(running) ?? {};
  const fix = (value: string): string =>
    `${printedChange({ path: "cluster.talosVersion", value }, stack)}, then upgrade (docs/operate/operations.md#upgrade-talos-and-kubernetes)`;
  if (endOfSupport !== undefined)
    return warning("Talos", ended(running, endOfSupport), fix(newestTalos));
  const seen = `${running}, the newest known patch release is ${release}`;
  return isOlder(running, release) ? warning("Talos", seen, fix(release)) : ok("Talos", running);
}

function kubernetesFindings(running: string): readonly Finding[] {
  const end = endOfKubernetesSupport(running);
  if (end === undefined) return [];
  const fix =
    "raise hybrid:cluster.kubernetesVersion by one minor version, then upgrade (docs/operate/operations.md#upgrade-talos-and-kubernetes)";
  return [warning("Kubernetes", ended(running, end), fix)];
}

/** Checks that Talos and Kubernetes get security updates, and that Talos has those that this release knows. */
export const support: Check = {
  name: "support",
  run: async (context) => {
    // Without the state, the version of the stack file would pass for the deployed one.
    await context.state.overview();
    const { talosVersion, kubernetesVersion } = await runningVersionsOf(context);
    return [talosFinding(talosVersion, context.stack), ...kubernetesFindings(kubernetesVersion)];
  },
};
