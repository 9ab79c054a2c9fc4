import { isDeepStrictEqual } from "node:util";
import { imageIn } from "../machineConfig/versions";
import type { Json, JsonObject } from "../../../base/json";
import { isServerOrVm, resourceType } from "../../../base/pulumi/resourceTypes";
import { valueAt } from "../../../base/values";
import { minorDistance, tagOf } from "../../../base/versions";
import { patchesOf } from "../../../config/deployed/state/nodes";
import { changesRebootField } from "../../../config/model/nodes/bootSettings";

/** Inputs that change without a restart. Inputs that are not listed count as a restart. */
const hetznerNoRestart = [
  "name",
  "labels",
  "backups",
  "firewallIds",
  "ignoreRemoteFirewallIds",
  "networks",
  "deleteProtection",
  "rebuildProtection",
  "shutdownBeforeDeletion",
  "keepDisk",
  "allowDeprecatedImages",
];
const proxmoxNoRestart = [
  "name",
  "description",
  "tags",
  "onBoot",
  "protection",
  "startup",
  "stopOnDestroy",
  "purgeOnDestroy",
  "deleteUnreferencedDisksOnDestroy",
  "rebootAfterUpdate",
  "timeoutClone",
  "timeoutCreate",
  "timeoutMigrate",
  "timeoutMoveDisk",
  "timeoutReboot",
  "timeoutShutdownVm",
  "timeoutStartVm",
  "timeoutStopVm",
  // Outputs of the guest agent. They become unknown if a network device changes.
  "ipv4Addresses",
  "ipv6Addresses",
  "networkInterfaceNames",
];
/** Proxmox VE applies these at the next boot. The provider reboots the VM unless `rebootAfterUpdate` is false. */
const proxmoxNextBoot = [
  "acpi",
  "agent",
  "bios",
  "bootOrders",
  "cdrom",
  "cpu",
  "efiDisk",
  "initialization",
  "keyboardLayout",
  "kvmArguments",
  "machine",
  "memory",
  "numas",
  "operatingSystem",
  "scsiHardware",
  "smbios",
  "tabletDevice",
  "vga",
];
/** The kinds of devices that the program never gives a VM. */
export const undeclaredDevices = [
  "audioDevice",
  "rngs",
  "serialDevices",
  "tpmState",
  "usbs",
  "virtiofs",
  "watchdog",
];
/** The devices of a VM. They also change without a restart. */
export const proxmoxDevices = ["hostpcis", "networkDevices", ...undeclaredDevices].toSorted();
/** New client credentials apply the same machine config again, which restarts nothing. */
const talosNoRestart = ["timeouts", "onDestroy", "clientConfiguration"];

function noRestartProperties(type: string, inputs: unknown): readonly string[] {
  switch (type) {
    case resourceType.server:
      return hetznerNoRestart;
    case resourceType.homeVm:
      return valueAt(inputs, "rebootAfterUpdate") === false
        ? [...proxmoxNoRestart, ...proxmoxNextBoot, ...proxmoxDevices]
        : proxmoxNoRestart;
    case resourceType.configurationApply:
      return talosNoRestart;
    default:
      return [];
  }
}

/** Those of the changed inputs that restart a machine, or may restart it. */
export const restartsBy = (
  type: string,
  inputs: unknown,
  changed: readonly string[],
  former: unknown,
): readonly string[] =>
  changed.filter((property) =>
    property === "configPatches"
      ? !changesOnlyFirewall(former, inputs)
      : !noRestartProperties(type, inputs).includes(property),
  );

/** Whether these patches are for a Talos that reboots for a machine config; undefined if they do not tell. */
export function isRebootingTalos(patches: readonly Json[]): boolean | undefined {
  const versions = patches.map((patch) => tagOf(imageIn([patch], "machine", "install")));
  // An installer in `talosPatches` can have any tag.
  const version = versions.findLast((tag) => /^v1\.\d+\.\d+/.test(tag));
  return version === undefined ? undefined : minorDistance("v1.14.0", version) < 0;
}

/** Whether a node certainly reboots for other patches. */
export const needsReboot = (old: readonly Json[], next: readonly Json[]): boolean =>
  isRebootingTalos(next) === true && changesRebootField(old, next);

/** Whether the patches in two inputs differ only in rules of the firewall, which Talos applies at once. */
export function changesOnlyFirewall(...inputs: readonly [unknown, unknown]): boolean {
  const [old = [], next = []] = inputs.map((side) => [valueAt(side, "configPatches")].flat());
  const others = (patches: readonly unknown[]): readonly unknown[] =>
    patches.filter(
      (patch) => !/^kind: NetworkRuleConfig$/m.test(String(patch)) || /^---/m.test(String(patch)),
    );
  // A preview shows every secret as the same text.
  const isReadable = next.every((patch) => typeof patch === "string" && patch !== "[secret]");
  return (
    isReadable && !isDeepStrictEqual(old, next) && isDeepStrictEqual(others(old), others(next))
  );
}

/** Whether an update of a node's machine or machine config ends the containers of the node. */
export function stopsNode(type: string, old: JsonObject, next: JsonObject): boolean {
  if (type === resourceType.configurationApply) return needsReboot(patchesOf(old), patchesOf(next));
  if (!isServerOrVm(type)) return false;
  const changed = Object.keys({ ...old, ...next }).filter(
    (key) => !key.startsWith("__") && !isDeepStrictEqual(old[key], next[key]),
  );
  return restartsBy(type, next, changed, old).length > 0;
}
