import { prefixLengthOf } from "../../config/cidr";
import { ProxmoxCluster } from "../proxmox/cluster";
import {
  canAccess,
  getHost,
  hosts,
  isHostDown,
  proxmoxError,
  type ProxmoxHost,
} from "../proxmox/home";
import { checkPrivileges, hasPrivilege, privilegesAt } from "../proxmox/permissions";
import { disksOf } from "../proxmox/volumes";
import { setting } from "../settings";
import type { Store } from "../store";
import { VendorError } from "../vendorError";
import type { Reply, Request } from "./request";

/** The network configuration of the first bridge of each host. */
export interface HostNetwork {
  /** With their prefix length, in the order of the hosts. */
  readonly addresses: readonly string[];
  readonly gateway?: string;
  readonly nameservers: readonly string[];
  readonly isVlanAware?: true;
}

/** Setting with a `HostNetwork`. */
export const hostNetworkSetting = "proxmox.hostNetwork";

/** The home network of `Pulumi.lab.yaml`. */
const labNetwork: HostNetwork = {
  addresses: ["127.20.1.253/24", "127.20.1.252/24", "127.20.1.251/24"],
  gateway: "127.20.1.254",
  nameservers: ["127.20.1.254"],
};

const mib = 2 ** 20;
const defaultCores = 16;

function interfacesOf(cluster: ProxmoxCluster, host: ProxmoxHost, lan: HostNetwork): object[] {
  const cidr = lan.addresses[hosts(cluster.store).findIndex(({ name }) => name === host.name)];
  const configured = cidr && {
    cidr,
    address: cidr.split("/")[0],
    netmask: `${prefixLengthOf(cidr)}`,
    gateway: lan.gateway,
    ...(lan.isVlanAware && { bridge_vlan_aware: 1 }),
  };
  const bridges = host.bridges.map((iface, index) => ({
    iface,
    type: "bridge",
    ...(index === 0 && configured),
  }));
  const isVisible = hasPrivilege(cluster, "/sdn/zones/localnetwork", "SDN.Use");
  return [{ iface: "eno1", type: "eth" }, ...(isVisible ? bridges.toReversed() : [])];
}

function ofHost(cluster: ProxmoxCluster, host: ProxmoxHost, path: string): unknown {
  const lan = setting(cluster.store, hostNetworkSetting, labNetwork);
  if (path === "network") return interfacesOf(cluster, host, lan);
  if (path === "dns") {
    checkPrivileges(cluster, `/nodes/${host.name}`, "Sys.Audit");
    return Object.fromEntries(lan.nameservers.map((one, index) => [`dns${index + 1}`, one]));
  }
  if (path === "storage") {
    return host.datastores.map(({ id, type, contents, isShared, sizeGiB }) => ({
      storage: id,
      type,
      content: contents.join(","),
      active: 1,
      shared: isShared ? 1 : 0,
      avail: sizeGiB * 2 ** 30,
    }));
  }
  const [, datastore] = /^storage\/([^/]+)\/content$/.exec(path) ?? [];
  if (datastore !== undefined) {
    return cluster
      .all("volume")
      .filter((one) => one.datastoreId === datastore && canAccess(cluster.store, host.name, one))
      .map(({ id, sizeGiB }) => ({ volid: id, size: sizeGiB * 2 ** 30 }));
  }
  const [, vmId] = /^qemu\/(\d+)\/config$/.exec(path) ?? [];
  if (vmId === undefined) return undefined;
  const { addresses } = cluster.get("vm", vmId).config;
  return Object.fromEntries([
    ...addresses.map((one, index) => [`ipconfig${index}`, `ip=${one}/24`] as const),
    ...disksOf(cluster, Number(vmId)).map(
      ({ id, sizeGiB }, index) => [`scsi${index}`, `${id},size=${sizeGiB}G`] as const,
    ),
  ]);
}

function resources(cluster: ProxmoxCluster): readonly object[] {
  const { store } = cluster;
  return [
    ...cluster.all("vm").map(({ vmId, node, status, config }) => ({
      type: "qemu",
      vmid: vmId,
      node,
      // Only its host knows them.
      ...(isHostDown(store, node) ? { status: "unknown" } : { status, name: config.name }),
      maxmem: config.memoryMiB * mib,
    })),
    ...hosts(store).map(({ name, memoryMiB, cores = defaultCores }) => ({
      type: "node",
      node: name,
      ...(isHostDown(store, name)
        ? { status: "offline" }
        : { status: "online", maxmem: memoryMiB * mib, maxcpu: cores }),
    })),
  ];
}

/** The value of `data`; undefined for a path that is not simulated. */
function dataAt(cluster: ProxmoxCluster, path: string): unknown {
  const { store } = cluster;
  switch (path) {
    case "access/permissions": {
      const held = privilegesAt(cluster, "/").map((privilege) => [privilege, 1] as const);
      return { "/": Object.fromEntries(held) };
    }
    case "cluster/status":
      checkPrivileges(cluster, "/", "Sys.Audit");
      return hosts(store).map(({ name }) => ({
        type: "node",
        name,
        online: isHostDown(store, name) ? 0 : 1,
      }));
    case "cluster/resources":
      return resources(cluster);
    case "cluster/config/qdevice":
      return {};
    default: {
      const [, host, rest = ""] = /^nodes\/([^/]+)\/(.+)$/.exec(path) ?? [];
      return host === undefined ? undefined : ofHost(cluster, getHost(store, host), rest);
    }
  }
}

/** Deletes a disk, and returns null, as with the parameter `delay`; undefined for another path. */
function deleteAt(cluster: ProxmoxCluster, path: string): null | undefined {
  const [, host = "", datastore, volume] =
    /^nodes\/([^/]+)\/storage\/([^/]+)\/content\/([^/]+)$/.exec(path) ?? [];
  if (volume === undefined) return undefined;
  getHost(cluster.store, host);
  checkPrivileges(cluster, `/storage/${datastore}`, "Datastore.Allocate");
  cluster.request("delete_volume", () => {
    const { id, attachedTo } = cluster.get("volume", decodeURIComponent(volume));
    if (attachedTo !== null)
      throw proxmoxError(500, `zfs error: cannot destroy '${id}': dataset is busy`);
    cluster.objects("volume").remove(id);
  });
  return null;
}

const handlers: Readonly<Record<string, typeof dataAt>> = { GET: dataAt, DELETE: deleteAt };

const failure = (status: number, phrase: string): Reply => ({
  status,
  phrase,
  body: { data: null },
});

/** Answers the requests of the commands. @param tokens `user@realm!token=uuid` */
export function proxmoxReply(
  store: Store,
  tokens: readonly string[],
  { method, url, authorization }: Request,
): Reply {
  const token = authorization.replace(/^PVEAPIToken=/, "");
  if (!tokens.includes(token)) return failure(401, "Authentication failed!");
  const cluster = new ProxmoxCluster(store, { account: token.split("=")[0] ?? "" });
  const path = url.pathname.replace("/api2/json/", "");
  try {
    const data = handlers[method]?.(cluster, path);
    if (data !== undefined) return { status: 200, body: { data } };
    return failure(501, `Method '${method} /${path}' not implemented`);
  } catch (error) {
    if (!(error instanceof VendorError)) throw error;
    return failure(Number(error.code), error.message);
  }
}
