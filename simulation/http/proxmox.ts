import { prefixLengthOf } from "../../base/cidr";
import { ProxmoxCluster } from "../proxmox/cluster";
import { defaultCores, getHost, hosts, isHostDown, type ProxmoxHost } from "../proxmox/home";
import { listPciDevices } from "../proxmox/pciDevices";
import { checkPrivileges, hasPrivilege } from "../proxmox/permissions";
import { setting } from "../settings";
import type { Store } from "../store";
import { VendorError } from "../vendorError";
import { accessRoutes } from "./proxmox/access";
import { type Call, taskRoutes } from "./proxmox/call";
import { clusterObjectRoutes } from "./proxmox/clusterObjects";
import { storageRoutes } from "./proxmox/storage";
import { vmRoutes } from "./proxmox/vms";
import { notSimulated, type Reply, type Request, route, type Routes } from "./request";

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

/** Setting that reverses each list of the API, as a boolean. Proxmox promises no order. */
export const reversedListsSetting = "proxmox.reversedLists";

/** The home network of `Pulumi.lab.yaml`. */
const labNetwork: HostNetwork = {
  addresses: ["127.20.1.253/24", "127.20.1.252/24", "127.20.1.251/24"],
  gateway: "127.20.1.254",
  nameservers: ["127.20.1.254"],
};

const mib = 2 ** 20;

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

const lanOf = ({ store }: ProxmoxCluster): HostNetwork =>
  setting(store, hostNetworkSetting, labNetwork);

const listedVms = (cluster: ProxmoxCluster): readonly object[] =>
  cluster.all("vm").map(({ vmId, node, status, config, running }) => ({
    type: "qemu",
    vmid: vmId,
    node,
    // Only its host knows them.
    ...(isHostDown(cluster.store, node) ? { status: "unknown" } : { status, name: config.name }),
    maxmem: (running ?? config).memoryMiB * mib,
  }));

const listedHosts = ({ store }: ProxmoxCluster): readonly object[] =>
  hosts(store).map(({ name, memoryMiB, cores = defaultCores }) => ({
    type: "node",
    node: name,
    ...(isHostDown(store, name)
      ? { status: "offline" }
      : { status: "online", maxmem: memoryMiB * mib, maxcpu: cores }),
  }));

/** A handler returns the value of `data`. */
const routes: Routes<Call> = {
  ...accessRoutes,
  ...clusterObjectRoutes,
  ...storageRoutes,
  ...taskRoutes,
  ...vmRoutes,
  "GET version": () => ({ release: "9.0", version: "9.0.10" }),
  "GET pools": () => [],
  "GET cluster/config/qdevice": () => ({}),
  "GET cluster/resources": ({ cluster, sent }) => [
    ...listedVms(cluster),
    ...(sent["type"] === "vm" ? [] : listedHosts(cluster)),
  ],
  "GET cluster/status": ({ cluster }) => {
    checkPrivileges(cluster, "/", "Sys.Audit");
    return hosts(cluster.store).map(({ name }) => ({
      type: "node",
      name,
      online: isHostDown(cluster.store, name) ? 0 : 1,
    }));
  },
  "GET nodes": ({ cluster }) => listedHosts(cluster),
  "GET nodes/*/network": ({ cluster }, host) =>
    interfacesOf(cluster, getHost(cluster.store, host), lanOf(cluster)),
  "GET nodes/*/hardware/pci": ({ cluster, sent }, host) =>
    listPciDevices(cluster, host, sent["pci-class-blacklist"]?.split(/[,; ]/).filter(Boolean)),
  "GET nodes/*/dns": ({ cluster }, host) => {
    checkPrivileges(cluster, `/nodes/${host}`, "Sys.Audit");
    return Object.fromEntries(
      lanOf(cluster).nameservers.map((nameserver, index) => [`dns${index + 1}`, nameserver]),
    );
  },
};

const failure = (status: number, phrase: string): Reply => ({
  status,
  phrase,
  body: { data: null },
});

/**
 * Answers the requests of the commands and of the provider.
 *
 * @param tokens `user@realm!token=uuid`
 * @param certificates of the host in PEM, by the names of their files
 */
export function proxmoxReply(
  store: Store,
  tokens: readonly string[],
  { method, url, authorization, body }: Request,
  certificates: Readonly<Record<string, string>> = {},
): Reply {
  const token = authorization.replace(/^PVEAPIToken=/, "");
  if (!tokens.includes(token)) return failure(401, "Authentication failed!");
  const cluster = new ProxmoxCluster(store, { account: token.split("=")[0] ?? "" });
  const path = url.pathname.replace("/api2/json/", "");
  if (`${method} ${path}` === "GET nodes/localhost/certificates/info") {
    const data = Object.entries(certificates).map(([filename, pem]) => ({ filename, pem }));
    return { status: 200, body: { data } };
  }
  const handler = route(routes, method, path);
  if (handler === undefined)
    return failure(notSimulated, `Method '${method} /${path}' not implemented`);
  const parameters = new URLSearchParams([...url.searchParams, ...new URLSearchParams(body)]);
  const sent = Object.fromEntries(
    [...parameters.keys()].map((key) => [key, parameters.getAll(key).join(",")]),
  );
  try {
    // Proxmox forwards the request to this host.
    const [, host] = /^nodes\/([^/]+)/.exec(path) ?? [];
    if (host !== undefined) getHost(store, host);
    const data = handler({ cluster, sent }) ?? null;
    const isReversed = Array.isArray(data) && setting<boolean>(store, reversedListsSetting, false);
    return { status: 200, body: { data: isReversed ? data.toReversed() : data } };
  } catch (error) {
    if (!(error instanceof VendorError)) throw error;
    return failure(Number(error.code) || 500, error.message);
  }
}
