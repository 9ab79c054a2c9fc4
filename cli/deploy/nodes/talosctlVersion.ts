import { deployedVersions } from "../../../config/deployed/state/versions";
import { isOlder, talosctlFor, versionIn } from "../../../config/base/versions";
import type { NodeContext } from "./context";
import { outputOf } from "./programs";

/**
 * An older talosctl lacks options such as `upgrade --no-reboot`, and would fail after a node is drained.
 *
 * @throws Error unless the talosctl on PATH is the one for the deployed Talos, or newer
 */
export async function requireTalosctl(context: NodeContext): Promise<void> {
  const deployed = deployedVersions(context.resources)?.talosVersion ?? "";
  const required = talosctlFor(deployed);
  const installed = versionIn(
    await outputOf(context, "talosctl", ["version", "--client", "--short"], {}),
  );
  if (installed !== undefined && !isOlder(installed, required)) return;
  const got = installed === undefined ? "no version" : `v${installed}`;
  // Commands install a newer talosctl only for a version that a stack file names.
  const name =
    required === talosctlFor()
      ? ""
      : `with hybrid:cluster.talosVersion ${deployed} or newer in the stack file: `;
  throw new Error(
    `talosctl: expected ${required} or newer, got ${got}. Fix: ${name}rm -f .tools/bin/talosctl && ${context.command}`,
  );
}
