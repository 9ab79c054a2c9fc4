import { Outages } from "../outages";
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
  /** The class of each function, such as `0x010802`. Default: those of a graphics card. */
  readonly classes?: readonly string[];
}

export type ContentType = "images" | "import" | "iso";

export interface Datastore {
  readonly id: string;
  readonly type: "cephfs" | "dir" | "rbd" | "zfspool";
  /** Set if all hosts that list it see the same content. */
  readonly isShared?: true;
  readonly contents: readonly ContentType[];
  readonly sizeGiB: number;
}

/** Hardware and datastores of a Proxmox host. */
export interface ProxmoxHost {
  readonly name: string;
  readonly memoryMiB: number;
  /** Default: `defaultCores`. No VM with more starts on it. */
  readonly cores?: number;
  readonly bridges: readonly string[];
  readonly pciDevices: readonly PciDevice[];
  readonly datastores: readonly Datastore[];
}

export const defaultCores = 16;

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

export const isHostDown = (store: Store, name: string): boolean =>
  new Outages(store).current().some((outage) => outage.kind === "hostDown" && outage.host === name);

/** @throws VendorError if the host does not exist or is down */
export function getHost(store: Store, name: string): ProxmoxHost {
  const host = hosts(store).find((candidate) => candidate.name === name);
  if (isHostDown(store, name)) throw proxmoxError(595, "No route to host");
  if (host !== undefined) return host;
  throw proxmoxError(500, `hostname lookup '${name}' failed - failed to get address info`);
}

/** The hosts that can access what one host has written to a datastore. */
export function hostsWithAccess(
  store: Store,
  node: string,
  datastoreId: string,
): readonly string[] {
  const sharing = hosts(store)
    .filter(({ datastores }) =>
      datastores.some(({ id, isShared }) => id === datastoreId && isShared),
    )
    .map(({ name }) => name);
  return sharing.includes(node) ? sharing : [node];
}

/** Whether a host can access a file or a volume. */
export const canAccess = (
  store: Store,
  host: string,
  { node, datastoreId }: { readonly node: string; readonly datastoreId: string },
): boolean => hostsWithAccess(store, node, datastoreId).includes(host);

/** @throws VendorError if the datastore does not exist or does not support the content type */
export function datastoreFor(host: ProxmoxHost, id: string, content: ContentType): Datastore {
  const datastore = host.datastores.find((candidate) => candidate.id === id);
  if (datastore === undefined) throw proxmoxError(500, `storage '${id}' does not exist`);
  if (datastore.contents.includes(content)) return datastore;
  throw proxmoxError(500, `storage '${id}' does not support content type '${content}'`);
}
