import { defaultVersions } from "../../../catalog/images";
import { changeCommand } from "../../../config/problems/fix";
import { isOlder, minorOf, newestTalos, talosReleaseOf } from "../../../config/base/versions";
import { runningVersionsOf } from "../../stack/state/clusterVersions";
import { type Check, ok, warning } from "../checks/check";

/** Checks that the Talos of the cluster gets security updates, and has those that this release knows. */
export const support: Check = {
  name: "support",
  run: async (context) => {
    // Without the state, the version of the stack file would pass for the deployed one.
    await context.state.overview();
    const running = (await runningVersionsOf(context)).talosVersion;
    const { release = defaultVersions.talos, endOfSupport } = talosReleaseOf(running) ?? {};
    const fix = (value: string): string =>
      `${changeCommand({ path: "cluster.talosVersion", value }, context.stack)}, then upgrade (docs/upgrades.md)`;
    if (endOfSupport !== undefined) {
      const seen = `${running}: security updates for ${minorOf(running)} ended on ${endOfSupport}`;
      return [warning("Talos", seen, fix(newestTalos))];
    }
    const seen = `${running}, the newest known patch release is ${release}`;
    return [
      isOlder(running, release) ? warning("Talos", seen, fix(release)) : ok("Talos", running),
    ];
  },
};
