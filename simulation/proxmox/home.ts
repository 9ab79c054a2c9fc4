import { setting } from "../settings";
import type { Store } from "../store";
import { VendorError } from "../vendorError";

/** An error response with an HTTP status. */
export const proxmoxError = (status: number, reason: string): VendorError =>
  new VendorError(reason, `${status}`);

/** Error code if the request was accepted, but its task failed. */
export const taskFailedCode = "task failed";

export interface PciDevice {
  /** Address without the function: `0000:01:00`. */
  readonly path: string;
  /** Vendor and device: `10de:2b85`. */
  readonly id: string;
  readonly subsystemId: string;
  readonly iommuGroup: number;
}

export type ContentType = "images" | "import" | "iso";

export interface Datastore {
  readonly id: string;
  readonly type: "dir" | "zfspool";
  readonly contents: readonly ContentType[];
  readonly sizeGiB: number;
}

/** Hardware and datastores of a Proxmox host. */
export interface ProxmoxHost {
  readonly name: string;
  readonly memoryMiB: number;
  readonly bridges: readonly string[];
  readonly pciDevices: readonly PciDevice[];
  readonly datastores: readonly Datastore[];
}

/** Setting with the hosts, as `readonly ProxmoxHost[]`. */
export const hostsSetting = "proxmox.hosts";

/** Setting with further bridges and VLANs that carry the home network, as `VmConfig["nics"]`. */
export const homeNetworksSetting = "proxmox.homeNetworks";

/** The host of the example stack file. */
export const atlas: ProxmoxHost = {
  name: "atlas",
  memoryMiB: 128 * 1024,
  bridges: ["vmbr0"],
  pciDevices: [{ path: "0000:01:00", id: "10de:2b85", subsystemId: "1043:8a30", iommuGroup: 14 }],
  datastores: [
    { id: "local", type: "dir", contents: ["iso", "import"], sizeGiB: 200 },
    { id: "local-zfs", type: "zfspool", contents: ["images"], sizeGiB: 4_000 },
  ],
};

export const hosts = (store: Store): readonly ProxmoxHost[] =>
  setting<readonly ProxmoxHost[]>(store, hostsSetting, [atlas]);

/** @throws VendorError if the host does not exist */
export function getHost(store: Store, name: string): ProxmoxHost {
  const host = hosts(store).find((candidate) => candidate.name === name);
  if (host !== undefined) return host;
  throw proxmoxError(500, `hostname lookup '${name}' failed - failed to get address info`);
}

/** @throws VendorError if the datastore does not exist or does not support the content type */
export function datastoreFor(host: ProxmoxHost, id: string, content: ContentType): Datastore {
  const datastore = host.datastores.find((candidate) => candidate.id === id);
  if (datastore === undefined) throw proxmoxError(500, `storage '${id}' does not exist`);
  if (datastore.contents.includes(content)) return datastore;
  throw proxmoxError(500, `storage '${id}' does not support content type '${content}'`);
}
