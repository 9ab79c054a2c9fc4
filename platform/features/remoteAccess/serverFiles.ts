import { isIP } from "node:net";
import { appsIn } from "../../apps/model/resolved";
import { type AppPort, rangeText } from "../../../config/model/network/ports";
import { isHomeOnly } from "../../../config/model/network/appAccess";
import { homeAccessOf } from "../../homeAccess/model";
import { topologyOf } from "../../../config/model/nodes/topology";
import type { Settings } from "../../../config/sections/settings";
import { forwardedPorts, forwarderConfiguration } from "./appPorts";
import { relaysOf } from "./proxmoxRelay";
import type { RemoteAccess } from "./schema";
import { isAdmin, proxmoxApi, serverAddress, tunnelMtu } from "./tunnel";

/** Of the pod. */
export const ports = { wireGuard: 51821, dns: 5353, ready: 8181 } as const;
export const directories = { configuration: "/etc/tunnel", key: "/etc/tunnel-key" } as const;

/** What only the program knows. */
export interface Entry {
  readonly addresses: readonly string[];
  /** Those that the firewall opens to everyone. */
  readonly ports: readonly AppPort[];
}

/** What devices connect to. */
interface Target {
  readonly devices: readonly string[];
  readonly addresses: readonly string[];
  readonly port: AppPort;
  /** The new destination. */
  readonly to?: string | undefined;
}

const tcp = (port: number): AppPort => ({ protocol: "tcp", port });

function userTargets(own: RemoteAccess, settings: Settings): readonly Target[] {
  const home = homeAccessOf(settings);
  const server = serverAddress(own.cidr);
  const target = (port: AppPort, to: string | undefined): Target => ({
    devices: own.devices.map(({ address }) => address),
    addresses: [server],
    port,
    to,
  });
  return [
    ...(["udp", "tcp"] as const).map((protocol) =>
      target({ protocol, port: 53 }, `${server}:${ports.dns}`),
    ),
    ...(topologyOf(settings).homeEntry.length > 0
      ? [target(tcp(443), home?.tunnel?.proxyAddress)]
      : []),
    ...forwardedPorts(settings).map((forwarded) =>
      target(forwarded, `${server}:${forwarded.localPort}`),
    ),
  ];
}

function adminTargets(own: RemoteAccess, settings: Settings, entry: Entry): readonly Target[] {
  const devices = own.devices
    .filter((device) => isAdmin(device, settings.features))
    .map(({ address }) => address);
  const servers = topologyOf(settings).entry.site === "vps" ? entry.addresses : [];
  const nodes = [
    ...servers,
    ...settings.nodes.flatMap((node) => (node.site === "home" ? node.address : [])),
  ];
  const proxmox = proxmoxApi(own, settings);
  const relays = relaysOf(own, settings);
  return [
    ...[6443, 50000].map((port) => ({ devices, addresses: nodes, port: tcp(port) })),
    // The routes of a device have no ports, so its connections to the public services of a VPS arrive here too.
    ...entry.ports
      .filter(({ protocol, port }) => protocol !== "udp" || port !== own.port)
      .map((port) => ({ devices, addresses: servers, port })),
    ...own.proxmox.flatMap((address, index) =>
      proxmox
        ? { devices, addresses: [address], port: tcp(proxmox.port), to: relays[index]?.destination }
        : [],
    ),
  ];
}

const setOf = (values: readonly string[]): string =>
  `{ ${[...new Set(values)].toSorted().join(", ")} }`;

/** WireGuard accepts only a device's own address from it, so the source of a packet identifies the device. */
function firewall(all: readonly Target[]): string {
  const targets = all.filter(
    ({ devices, addresses }) => devices.length > 0 && addresses.length > 0,
  );
  const match = ({ addresses, port }: Target): string =>
    `ip daddr ${setOf(addresses)} ${port.protocol} dport ${rangeText(port)}`;
  const allowed = targets.map(
    (target) => `ip saddr ${setOf(target.devices)} ${match(target)} accept`,
  );
  const translated = targets.flatMap((target) =>
    target.to === undefined ? [] : `iifname wg0 ${match(target)} dnat ip to ${target.to}`,
  );
  return `flush ruleset
table inet remote_access {
  chain by_device {
    type filter hook prerouting priority mangle; policy drop;
    iifname != wg0 accept
    ct state related accept
    ${allowed.join("\n    ")}
  }
  chain to_services {
    type nat hook prerouting priority dstnat;
    ${translated.join("\n    ")}
  }
  chain forward {
    type filter hook forward priority filter; policy drop;
    iifname wg0 oifname != wg0 accept
    ct state established,related accept
  }
  chain from_pod {
    type nat hook postrouting priority srcnat;
    oifname != wg0 masquerade
  }
}
`;
}

/** An application without a host name has `<name>.home.internal` for its ports. */
function corefile(own: RemoteAccess, settings: Settings): string {
  const records = appsIn(settings)
    .filter(isHomeOnly)
    .flatMap(({ name, hostnames }) => (hostnames.length > 0 ? hostnames : `${name}.home.internal`))
    .toSorted()
    .map((name) => `${serverAddress(own.cidr)} ${name}`);
  const host = proxmoxApi(own, settings)?.host;
  const ofProxmox = host === undefined || isIP(host) !== 0 ? [] : [`${own.proxmox[0]} ${host}`];
  return `.:${ports.dns} {
    ready :${ports.ready}
    hosts /dev/null {
        ${[...records, ...ofProxmox, "ttl 10", "fallthrough"].join("\n        ")}
    }
    forward . ${own.nameservers?.join(" ") ?? "/etc/resolv.conf"}
}
`;
}

const peers = ({ devices }: RemoteAccess): string =>
  [
    `[Interface]\nListenPort = ${ports.wireGuard}\n`,
    ...devices
      .map(
        ({ name, publicKey, address }) =>
          `[Peer] # ${name}\nPublicKey = ${publicKey}\nAllowedIPs = ${address}/32\n`,
      )
      .toSorted(),
  ].join("\n");

/** The filter comes first. An init container can run again in the same network namespace. */
const setup = (
  own: RemoteAccess,
  settings: Settings,
): string => `nft -f ${directories.configuration}/devices.nft
ip link show wg0 >/dev/null 2>&1 || ip link add wg0 type wireguard
wg setconf wg0 ${directories.configuration}/wg0.conf
wg set wg0 private-key ${directories.key}/private
ip address replace ${serverAddress(own.cidr)}/24 dev wg0
ip link set wg0 mtu ${tunnelMtu(settings)} up
`;

/** The files of the server's ConfigMap. */
export const serverFiles = (
  own: RemoteAccess,
  settings: Settings,
  entry: Entry,
): Record<string, string> => ({
  "setup.sh": setup(own, settings),
  "wg0.conf": peers(own),
  "devices.nft": firewall([...userTargets(own, settings), ...adminTargets(own, settings, entry)]),
  "nginx.conf": forwarderConfiguration(settings),
  Corefile: corefile(own, settings),
});
