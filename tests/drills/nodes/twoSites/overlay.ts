import { run } from "../../grounds/daemons/command";
import { ip } from "../../grounds/daemons/mesh/network";
import { drillAddress, podSubnet } from "../../grounds/realNode/network";
import { pings, workstation } from "./network";
import { names } from "./shape";

/* Plain VXLAN on Cilium's port stands in for its tunnel between the pod networks of the nodes. */

/** The link of 1500 bytes, without WireGuard's 80 and VXLAN's 50. */
export const podMtuBytes = 1_370;

interface Host {
  readonly name: string;
  readonly address: string;
}

const indexOf = ({ name }: Host): number => [...names, workstation].indexOf(name);
const innerAddress = (host: Host): string => podSubnet(indexOf(host)).replace("/24", "");
const hardware = (host: Host): string => `02:00:00:00:01:0${indexOf(host)}`;

async function addPeer(host: Host, peer: Host): Promise<void> {
  await ip(
    host.name,
    `neighbor replace ${innerAddress(peer)} lladdr ${hardware(peer)} dev overlay`,
    `route replace ${podSubnet(indexOf(peer))} via ${innerAddress(peer)} dev overlay onlink`,
  );
  const entry = [hardware(peer), "dev", "overlay", "dst", peer.address];
  await run("bridge", ["-n", host.name, "fdb", "replace", ...entry]);
}

/** A packet that is too large for the tunnel is lost. */
export async function joinOverlay(host: Host, peers: readonly Host[]): Promise<void> {
  await ip(
    host.name,
    `link add overlay address ${hardware(host)} type vxlan id 2 dstport 8472 local ${host.address} df set nolearning`,
    `address add ${innerAddress(host)}/32 dev overlay`,
    `link set overlay mtu ${podMtuBytes} up`,
  );
  for (const peer of peers) await Promise.all([addPeer(host, peer), addPeer(peer, host)]);
}

const reaches = (from: Host, to: Host): Promise<boolean> =>
  pings(from.name, innerAddress(to), podMtuBytes);

/** The pairs of nodes whose pod networks exchange no packet of full size. */
export async function brokenPairs(nodes: readonly Host[]): Promise<readonly string[]> {
  const pairs = nodes.flatMap((from, index) =>
    nodes
      .slice(index + 1)
      .map(async (to) => ((await reaches(from, to)) ? [] : [`${from.name} ${to.name}`])),
  );
  return (await Promise.all(pairs)).flat();
}

/** The nodes whose pod network answers the VXLAN of another device of the LAN. */
export async function openToLan(nodes: readonly Host[]): Promise<readonly string[]> {
  const device = { name: workstation, address: drillAddress };
  await joinOverlay(device, nodes);
  const answers = await Promise.all(nodes.map((node) => reaches(device, node)));
  await ip(workstation, "link delete overlay");
  return nodes.filter((_, index) => answers[index]).map(({ name }) => name);
}
