import { attempt, inside, run } from "../../grounds/daemons/command";
import { addressTranslation, ip, joinInternet, nft } from "../../grounds/daemons/mesh/network";
import { Daemon } from "../../grounds/daemons/segment";
import type { ConfinedNode } from "../../grounds/realNode/confinedNode";
import { bridge, connectNode, drillAddress } from "../../grounds/realNode/network";
import { workDirectory } from "../talosCluster/node";
import { isVps, names } from "./shape";

/*
 * The drill is the owner's workstation in the LAN. A router with NAT connects the LAN to the namespace `internet`, which has
 * Hetzner's firewall, the servers and the discovery service. No route leads out of it.
 */

/** Reserved for tests of networks (RFC 2544). The program takes these addresses for public ones. */
export const publicNetwork = {
  all: "198.18.0.0/15",
  servers: "198.18.0.0/24",
  /** The owner's provider assigns `home`, and later `movedHome`. */
  provider: "198.18.1.0/30",
  home: "198.18.1.1",
  movedHome: "198.18.1.2",
  discovery: "198.18.2.1",
} as const;
export const routerAddress = "10.250.0.254";
export const workstation = "workstation";

export async function buildSites(): Promise<void> {
  await run("ip", ["netns", "attach", workstation, String(process.pid)]);
  for (const name of ["internet", "router", "discovery"]) {
    await run("ip", ["netns", "add", name]);
    await run(...inside(name, "sh", "-c", "echo 1 >/proc/sys/net/ipv4/ip_forward"));
  }
  await joinInternet({ name: "router", address: publicNetwork.home });
  await joinInternet({ name: "discovery", address: publicNetwork.discovery });
  await ip(
    workstation,
    "link add router type veth peer name lan netns router",
    `link set router master ${bridge} up`,
    `route add ${publicNetwork.all} via ${routerAddress}`,
  );
  await ip("router", `address add ${routerAddress}/24 dev lan`, "link set lan up");
  await nft("router", addressTranslation);
  // A lost packet gets no answer. The servers find the drill's registry at the address that it has in the LAN.
  await ip(
    "internet",
    "route add blackhole default",
    "link set lo up",
    `address add ${drillAddress}/32 dev lo`,
  );
  const socket = `${workDirectory}/registry.sock`;
  const log = `${workDirectory}/registry.log`;
  Daemon.start(
    { name: workstation },
    ["socat", `UNIX-LISTEN:${socket},fork`, `TCP:${drillAddress}:80`],
    log,
  );
  Daemon.start(
    { name: "internet" },
    ["socat", "TCP-LISTEN:80,fork", `UNIX-CONNECT:${socket}`],
    log,
  );
}

/** The node's network namespace gets its name. */
export async function connect(node: ConfinedNode, pid: number): Promise<void> {
  await run("ip", ["netns", "attach", node.name, String(pid)]);
  if (isVps(node)) return joinInternet(node);
  await connectNode(names.indexOf(node.name), 0, pid);
  await ip(node.name, `route replace default via ${routerAddress}`);
}

/** A power failure. The name would keep the namespace and its links. */
export async function powerOff(node: ConfinedNode): Promise<void> {
  await node.kill();
  await ip(node.name, "link delete eth0");
  await run("ip", ["netns", "delete", node.name]);
}

/** The internet loses packets while `work` runs. @param matches of nftables */
export async function losing(matches: readonly string[], work: () => Promise<void>): Promise<void> {
  const rules = matches.map((match) => `${match} drop;`).join(" ");
  await nft(
    "internet",
    `table inet loss { chain lose { type filter hook forward priority -1; ${rules} }; }`,
  );
  await work();
  await nft("internet", "delete table inet loss");
}

/** Whether a packet of that size returns, without fragments. */
export async function pings(from: string, address: string, bytes: number): Promise<boolean> {
  const args = ["-c1", "-W3", "-Mdo", `-s${bytes - 28}`, address];
  return (await attempt(...inside(from, "ping", ...args))).code === 0;
}
