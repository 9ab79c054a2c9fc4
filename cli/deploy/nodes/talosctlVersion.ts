import { FixableError } from "../../../base/fixableError";
import { deployedVersions } from "../../../config/deployed/state/versions";
import { isOlder, versionIn } from "../../../base/versions";
import { requiredTalosctl } from "../../base/tools/clusterTools";
import type { NodeContext } from "./context";
import { outputOf } from "./programs";

/**
 * An older talosctl lacks options such as `upgrade --no-reboot`, and would fail after a node is drained.
 *
 * @throws Error unless the talosctl on PATH is the one for the deployed Talos, or newer
 */
export async function requireTalosctl(context: NodeContext): Promise<void> {
  const deployed = deployedVersions(context.resources)?.talosVersion ?? "";
  const required = requiredTalosctl(deployed);
  const installed = versionIn(
    await outputOf(context, "talosctl", ["version", "--client", "--short"], {}),
  );
  if (installed !== undefined && !isOlder(installed, required)) return;
  const got = installed === undefined ? "no version" : `v${installed}`;
  throw new FixableError(
    `talosctl: expected ${required} or newer, got ${got}`,
    `rm -f .tools/bin/talosctl && ${context.command}`,
  );
}
