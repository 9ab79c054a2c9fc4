import type { ProxmoxCluster } from "./cluster";
import { getHost, type PciDevice, proxmoxError } from "./home";
import { hasPrivilege } from "./permissions";

/** A function of a PCI device in the form of the API. */
export interface ListedFunction {
  readonly id: string;
  readonly class: string;
  readonly vendor: string;
  readonly device: string;
  readonly iommugroup: number;
}

/** Memory controllers, bridges and processors. */
const defaultBlacklist = ["05", "06", "0b"];

/** A graphics card has a second function for its sound. */
const gpuClasses = ["0x030000", "0x040300"];

function functionsOf({ path, id, iommuGroup, classes = gpuClasses }: PciDevice): ListedFunction[] {
  const [vendor = "", device = ""] = id.split(":");
  return classes.map((code, index) => ({
    id: `${path.replace(/\.[0-7]$/, "")}.${index}`,
    class: code,
    vendor: `0x${vendor}`,
    device: `0x${device}`,
    iommugroup: iommuGroup,
  }));
}

/** @param blacklist the starts of the classes to omit */
export const listPciDevices = (
  cluster: ProxmoxCluster,
  host: string,
  blacklist: readonly string[] = defaultBlacklist,
): readonly ListedFunction[] =>
  cluster.request("list_pci", () => {
    const privileges = ["Sys.Audit", "Sys.Modify"];
    if (!privileges.some((privilege) => hasPrivilege(cluster, "/", privilege)))
      throw proxmoxError(403, `Permission check failed (/, ${privileges.join("|")})`);
    return getHost(cluster.store, host)
      .pciDevices.flatMap(functionsOf)
      .filter((listed) => !blacklist.some((start) => listed.class.startsWith(`0x${start}`)))
      .toSorted((first, second) => first.id.localeCompare(second.id));
  });
