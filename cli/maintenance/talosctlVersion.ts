import { defaultVersions } from "../../catalog/images";
import { isOlder, versionIn } from "../../config/versions";
import { outputOf } from "./programs";
import type { Stack } from "./stack";

/**
 * An older talosctl lacks options such as `upgrade --no-reboot`, and would fail after a node is drained.
 *
 * @throws Error unless the talosctl on PATH is the pinned release or newer
 */
export async function requireTalosctl(stack: Stack): Promise<void> {
  const pinned = defaultVersions.talos;
  const installed = versionIn(
    await outputOf(stack, "talosctl", ["version", "--client", "--short"], {}),
  );
  if (installed !== undefined && !isOlder(installed, pinned)) return;
  const got = installed === undefined ? "no version" : `v${installed}`;
  throw new Error(
    `talosctl: expected ${pinned} or newer, got ${got}. Fix: rm -f .tools/bin/talosctl && ${stack.command}`,
  );
}
