import { isSimulated } from "../../../config/run/simulatedRun";
import { oldestOf } from "../../../base/versions";
import { talosctlFor, talosReleaseOf } from "../../../catalog/talosVersions";
import { install } from "./install";
import { type Installation, UnavailableToolError } from "./installation";
import { newerEtcdutl, newerTalosctl, toolOf } from "./recipes";

/*
 * The tools that follow the Talos of a cluster. Before and after an upgrade, the stack file and the state can name
 * different releases, so each function takes all of them.
 *
 * Simulated nodes accept the tools that can be built from source, whichever Talos they report.
 */

/** The talosctl that commands install, and the oldest that they accept. It also serves older nodes. */
export const requiredTalosctl = (...talosVersions: readonly string[]): string =>
  isSimulated() ? talosctlFor() : talosctlFor(...talosVersions);

export async function installTalosctl(
  talosVersions: readonly string[],
  installation: Installation,
): Promise<void> {
  const release = requiredTalosctl(...talosVersions);
  if (release === talosctlFor()) return install(toolOf("talosctl"), installation);
  try {
    await install(newerTalosctl(release), installation);
    // Machine configs keep the format that the provider reads, and a newer talosctl accepts keys that it rejects.
    await install(toolOf("talos-config"), installation);
  } catch (error) {
    if (!(error instanceof UnavailableToolError)) throw error;
    installation.progress.say(`warning: ${error.message}`);
    await install(toolOf("talosctl"), installation);
  }
}

/** Installs the etcdutl of the oldest Talos. An upgrade saves its snapshot with that one, and a rollback returns to it. */
export function installEtcdutl(
  talosVersions: readonly string[],
  installation: Installation,
): Promise<void> {
  const release = isSimulated() ? undefined : talosReleaseOf(oldestOf(talosVersions))?.etcd;
  return install(release === undefined ? toolOf("etcdutl") : newerEtcdutl(release), installation);
}
