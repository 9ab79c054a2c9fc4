import type { FirewallRule } from "../../../../../components/talosNode/machines/firewallRules";
import { inside, run, waitFor } from "../command";
import { programOf } from "../prerequisites";
import { Daemon, type Host } from "../segment";

/*
 * The underlay: servers, the home router and two clients on the internet, and nodes on the home LAN.
 * Each machine is a network namespace, whose `eth0` leads to a link with the name of the machine.
 */

export const nodes = {
  vps0: { name: "vps-0", site: "vps", address: "192.0.2.1" },
  vps1: { name: "vps-1", site: "vps", address: "192.0.2.2" },
  home0: { name: "home-0", site: "home", address: "10.2.0.2" },
  home1: { name: "home-1", site: "home", address: "10.2.0.3" },
} as const satisfies Record<string, Host>;
export const allNodes: readonly Host[] = Object.values(nodes);

type Client = Pick<Host, "name" | "address">;

export const router: Client = { name: "router", address: "198.51.100.1" };
/** Address of the home router after it has reconnected. */
const movedRouter: Client = { ...router, address: "198.51.100.2" };
/** Clients outside the cluster. */
export const stranger: Client = { name: "stranger", address: "198.51.100.3" };
export const administrator: Client = { name: "admin", address: "203.0.113.1" };

const internetHosts = [nodes.vps0, nodes.vps1, router, stranger, administrator];
/** As at Hetzner. */
const internetGateway = "172.31.1.1";
const kubeSpanPort = 51820;

/** Configures links, addresses and routes of a machine; each line is a command of `ip`. */
export const ip = (machine: string, ...lines: readonly string[]): Promise<string> =>
  run("ip", ["-n", machine, "-batch", "-"], `${lines.join("\n")}\n`);

export const nft = (machine: string, rules: string): Promise<string> =>
  run(...inside(machine, "nft", "-f", "-"), rules);

async function connect(machine: string, to: string): Promise<void> {
  await run("ip", [
    "link",
    "add",
    machine,
    "netns",
    to,
    "type",
    "veth",
    "peer",
    "name",
    "eth0",
    "netns",
    machine,
  ]);
  // Without offloading, each packet has the size that it has on a wire.
  await ip(to, `link set ${machine} gso_max_segs 1 up`);
  await ip(machine, "link set lo up", "link set eth0 gso_max_segs 1 up");
}

async function giveInternetAddress({ name, address }: Client): Promise<void> {
  await ip("internet", `route replace ${address}/32 dev ${name}`);
  const route = `route replace default via ${internetGateway} dev eth0 onlink`;
  await ip(name, `address add ${address}/32 dev eth0`, route);
}

const publicAddresses = [nodes.vps0, nodes.vps1, router, movedRouter]
  .map(({ address }) => address)
  .join(", ");

/** Counts fragments, and packets between the sites' public addresses that are not WireGuard. */
const counters = `
table inet counted {
  counter fragments { }
  counter clear { }
  chain every {
    type filter hook prerouting priority -450; policy accept;
    ip frag-off & 0x3fff != 0 counter name fragments
    icmp type { destination-unreachable, time-exceeded } accept
    udp sport ${kubeSpanPort} accept
    udp dport ${kubeSpanPort} accept
    ip saddr { ${publicAddresses} } ip daddr { ${publicAddresses} } counter name clear
  }
}
`;

/** The home router: all nodes share its address, and it forwards no ports. */
export const addressTranslation = `
table inet router {
  chain forward {
    type filter hook forward priority filter; policy accept;
    iifname eth0 ct state established,related accept
    iifname eth0 drop
  }
  chain translate {
    type nat hook postrouting priority srcnat; policy accept;
    oifname eth0 masquerade random
  }
}
`;

interface InboundRule {
  readonly protocol: string;
  /** ICMP has none. */
  readonly port: string | null;
  readonly sourceIps: readonly string[];
}

/** The Hetzner firewall in front of a VPS, in place of its earlier one; IPv4 only. */
export const firewall = (server: string, rules: readonly InboundRule[]): string => `
table inet ${server}
delete table inet ${server}
table inet ${server} {
  chain to-vps {
    type filter hook forward priority filter; policy accept;
    oifname != ${server} accept
    ct state established,related accept
    ${rules
      .map(({ protocol, port, sourceIps }) => {
        const sources = sourceIps.filter((cidr) => !cidr.includes(":"));
        const packets = port ? `${protocol} dport ${port}` : `ip protocol ${protocol}`;
        return `ip saddr { ${sources.join(", ")} } ${packets} accept`;
      })
      .join("\n    ")}
    drop
  }
}
`;

/** Connects a network namespace to the simulated internet. */
export async function joinInternet(host: Client): Promise<void> {
  await connect(host.name, "internet");
  await ip("internet", `address add ${internetGateway}/32 dev ${host.name}`);
  await giveInternetAddress(host);
}

/** The network behind the home router. */
export interface Lan {
  readonly hosts: readonly Client[];
  readonly gateway: string;
  readonly prefixLength: number;
}

const meshLan: Lan = { hosts: [nodes.home0, nodes.home1], gateway: "10.2.0.1", prefixLength: 24 };

/** Builds the underlay. */
export async function buildNetwork(
  rules: readonly FirewallRule[],
  { hosts: home, gateway, prefixLength }: Lan = meshLan,
): Promise<void> {
  for (const name of ["internet", ...[...internetHosts, ...home].map((host) => host.name)]) {
    await run("ip", ["netns", "add", name]);
  }
  for (const name of ["internet", "router"]) {
    await run(...inside(name, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward"));
  }
  for (const host of internetHosts) await joinInternet(host);
  const bridge = ["link add lan type bridge", "link set lan up"];
  await ip("router", ...bridge, `address add ${gateway}/${prefixLength} dev lan`);
  for (const { name, address } of home) {
    await connect(name, "router");
    await ip("router", `link set ${name} master lan`);
    await ip(
      name,
      `address add ${address}/${prefixLength} dev eth0`,
      `route add default via ${gateway}`,
    );
  }
  await nft("router", addressTranslation);
  const firewalls = [nodes.vps0, nodes.vps1].map(({ name }) => firewall(name, rules));
  await nft("internet", counters + firewalls.join(""));
}

/** Packets on the internet since the last call: fragments, or packets outside the tunnels. */
export async function counted(counter: "fragments" | "clear"): Promise<number> {
  const text = await run(
    ...inside("internet", "nft", "reset", "counter", "inet", "counted", counter),
  );
  return Number(/packets (\d+)/.exec(text)?.[1]);
}

/** Sets the MTU of each site's links, and deletes what the kernel has learned about paths. */
export async function setUnderlay(mtuBytes: Readonly<Record<Host["site"], number>>): Promise<void> {
  for (const { name, site } of [...allNodes, { ...router, site: "home" as const }]) {
    const mtu = `mtu ${mtuBytes[site]}`;
    await ip(name, `link set eth0 ${mtu}`, "route flush cache");
    await ip(name.startsWith("home") ? "router" : "internet", `link set ${name} ${mtu}`);
  }
}

/** Delays and drops the packets between all machines on the internet. */
export async function setDistance(roundTripMilliseconds: number, loss: number): Promise<void> {
  const delay = `${roundTripMilliseconds / 2}ms`;
  const wan = [programOf("wan"), "-link", "distance", "-delay", delay, "-loss", String(loss)];
  Daemon.start({ name: "internet" }, wan, "/run/wan.log");
  await waitFor(
    async () => {
      await ip("internet", "link set distance mtu 9000 up");
      return true;
    },
    () => "wan: did not create its link",
  );
  const rules = internetHosts.map(({ name }) => `rule add iif ${name} table 100`);
  await ip("internet", "route add default dev distance table 100", ...rules);
}

export const cutHome = (): Promise<string> => ip("internet", "link set router down");

/** The home router reconnects, with another address and without its connections. */
export async function reconnectHome(address = movedRouter.address): Promise<void> {
  await ip("router", "link set eth0 down", "address flush dev eth0", "link set eth0 up");
  await ip("internet", "link set router up");
  await giveInternetAddress({ ...router, address });
}
