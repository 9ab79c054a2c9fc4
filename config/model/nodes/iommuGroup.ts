import type { HomeNodeSettings } from "../../sections/settings";

/* When a VM starts, Proxmox takes each device of its GPU's IOMMU group from the host, except PCI bridges. */

type Gpu = Pick<NonNullable<HomeNodeSettings["gpu"]>, "pciPath" | "allowSharedIommuGroup">;

/** One function of a PCI device, as Proxmox lists it. */
export interface PciFunction {
  /** Such as `0000:01:00.0`. */
  readonly id: string;
  /** Such as `0x030000`. */
  readonly class: string;
  /** -1 without an IOMMU. */
  readonly iommuGroup: number;
  readonly deviceName?: string | undefined;
}

export type GroupVerdict =
  | { readonly outcome: "ok"; readonly seen: string }
  | {
      /** `problem`: the host would lose a disk or a network card. `warning`: it would lose another device. */
      readonly outcome: "problem" | "warning" | "unknown";
      readonly seen: string;
      readonly fix: string;
    };

const guide = "docs/features/inference.md#check-the-iommu-group";

/** The fix if Proxmox does not list the devices. */
export const checkByHand = `check it on the host (${guide})`;

const bridgeClass = "0x06";

/** The devices that a host may not survive to lose, by the start of their class. */
const vitalClasses: Readonly<Record<string, string>> = {
  "0x01": "disk controller",
  "0x02": "network card",
};

const vitalKindOf = (device: PciFunction): string | undefined =>
  vitalClasses[device.class.slice(0, 4)];

/** The PCI address without the function. All functions of a device are passed through together. */
export const slotOf = (address: string): string => address.replace(/\.[0-7]$/, "");

function describe(device: PciFunction): string {
  const name = device.deviceName ? ` (${device.deviceName})` : "";
  return `the ${vitalKindOf(device) ?? "device"} ${device.id}${name}`;
}

/** Judges the group that the host reports, not the number in the stack file. */
export function judgeIommuGroup(
  { pciPath, allowSharedIommuGroup }: Gpu,
  host: string,
  devices: readonly PciFunction[],
): GroupVerdict {
  const groups = devices
    .filter(({ id }) => id.startsWith(pciPath))
    .map(({ iommuGroup }) => iommuGroup);
  if (groups.length === 0) {
    const fix = `set gpu.pciPath to the address that 'lspci -D' prints on ${host}`;
    return { outcome: "unknown", seen: `${host} lists no PCI device at ${pciPath}`, fix };
  }
  if (groups.includes(-1)) {
    const fix = `enable IOMMU on ${host} (docs/features/inference.md#prepare-the-host)`;
    return { outcome: "unknown", seen: `the GPU ${pciPath} of ${host} has no IOMMU group`, fix };
  }
  const others = devices
    .filter(({ iommuGroup }) => groups.includes(iommuGroup))
    .filter(({ id }) => slotOf(id) !== slotOf(pciPath))
    .filter((device) => !device.class.startsWith(bridgeClass));
  if (others.length === 0)
    return { outcome: "ok", seen: `the GPU ${pciPath} has its own IOMMU group` };
  const shared = `the GPU ${pciPath} shares its IOMMU group with ${others.map(describe).join(" and ")}`;
  if (allowSharedIommuGroup === true)
    return { outcome: "ok", seen: `${shared}, which gpu.allowSharedIommuGroup allows` };
  return {
    outcome: others.some((device) => vitalKindOf(device) !== undefined) ? "problem" : "warning",
    seen: `${shared}; ${host} loses the whole group each time the VM starts`,
    fix: `move the card to another slot, and correct gpu.pciPath and gpu.iommuGroup (${guide}). If ${host} uses no device of the group, set gpu.allowSharedIommuGroup to true for this node`,
  };
}
