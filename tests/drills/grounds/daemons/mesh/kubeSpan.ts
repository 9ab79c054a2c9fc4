import { generateKeyPairSync } from "node:crypto";
import { existsSync, mkdirSync } from "node:fs";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import type { MtuChain } from "../../../../../config/model/network/mtuChain";
import { run, waitFor } from "../command";
import { programOf } from "../prerequisites";
import { Daemon, type Host } from "../segment";
import { allNodes, ip, nft } from "./network";

/*
 * KubeSpan and the pod network as Talos 1.13 and Cilium configure them: a node's address is both the
 * endpoint of its WireGuard and the address inside the tunnel, so packet marks select the route.
 */

const outerMark = 0x20;
const tunnelMark = 0x40;
const markMask = outerMark | tunnelMark;
const tunnelTable = 180;

interface Keys {
  readonly publicKey: string;
  readonly privateKey: string;
}

function newKeys(): Keys {
  const { d = "", x = "" } = generateKeyPairSync("x25519").privateKey.export({ format: "jwk" });
  const hex = (base64url: string): string => Buffer.from(base64url, "base64url").toString("hex");
  return { publicKey: hex(x), privateKey: hex(d) };
}

const tunnel = ({ name }: Host): string => `ks-${name}`;
export const podAddress = (node: Host): string => `10.244.0.${allNodes.indexOf(node) + 1}`;

/** Configures a node's WireGuard: https://www.wireguard.com/xplatform/#configuration-protocol */
async function configure(node: Host, keys: ReadonlyMap<Host, Keys>): Promise<void> {
  const socketPath = `/run/wireguard/${tunnel(node)}.sock`;
  await waitFor(
    () => Promise.resolve(existsSync(socketPath)),
    () => `${socketPath}: wireguard-go did not create it`,
  );
  const peers = [...keys].filter(([peer]) => peer !== node);
  const socket = connect(socketPath);
  const request = [
    "set=1",
    `private_key=${keys.get(node)?.privateKey ?? ""}`,
    "listen_port=51820",
    `fwmark=${outerMark}`,
    ...peers.flatMap(([{ address }, { publicKey }]) => [
      `public_key=${publicKey}`,
      `endpoint=${address}:51820`,
      `allowed_ip=${address}/32`,
      "persistent_keepalive_interval=25",
    ]),
  ];
  socket.end(`${request.join("\n")}\n\n`);
  const answer = await text(socket);
  if (answer.trim() !== "errno=0") throw new Error(`${node.name}: WireGuard answers ${answer}`);
}

/** Starts WireGuard on each node. */
export async function startTunnels(nodes: readonly Host[]): Promise<void> {
  mkdirSync("/run/wireguard");
  const keys = new Map(nodes.map((node) => [node, newKeys()]));
  for (const [index, node] of nodes.entries()) {
    Daemon.start(node, [programOf("wireguard-go"), "-f", tunnel(node)], `/run/${tunnel(node)}.log`);
    await configure(node, keys);
    await ip(
      node.name,
      `address add fd00::${index + 1}/64 dev ${tunnel(node)}`,
      `rule add fwmark ${tunnelMark}/${markMask} table ${tunnelTable} priority 32500`,
    );
  }
}

/** Sets the MTU of the tunnels, and routes the packets between the nodes through them: their own, and forwarded ones. */
export async function routeThroughTunnels(nodes: readonly Host[], mtuBytes: number): Promise<void> {
  for (const node of nodes) {
    const peers = nodes.filter((peer) => peer !== node).map(({ address }) => address);
    await ip(
      node.name,
      `link set ${tunnel(node)} mtu ${mtuBytes} up`,
      `route replace default dev ${tunnel(node)} table ${tunnelTable}`,
    );
    const mark = `meta mark & ${markMask} == ${outerMark} accept
    meta nfproto ipv6 accept
    ip daddr != { ${peers.join(", ")} } accept
    meta mark set meta mark & ${~markMask >>> 0} ^ ${tunnelMark}`;
    await nft(
      node.name,
      `
table inet kubespan
delete table inet kubespan
table inet kubespan {
  chain prerouting {
    type filter hook prerouting priority filter; policy accept;
    ${mark}
  }
  chain outgoing {
    type route hook output priority filter; policy accept;
    oifname lo accept
    ${mark}
    tcp flags syn tcp option maxseg size set ${mtuBytes - 40}
  }
}
`,
    );
  }
}

/** Starts WireGuard and the pod network on every node. */
export async function startMesh(): Promise<void> {
  await startTunnels(allNodes);
  for (const node of allNodes) {
    const { name, address } = node;
    await ip(
      name,
      // Cilium allows fragments of the outer packet; here, a packet that is too large is lost.
      `link add pods type vxlan id 2 dstport 8472 local ${address} df set`,
      `address add ${podAddress(node)}/24 dev pods`,
    );
    for (const peer of allNodes.filter((other) => other !== node)) {
      const entry = ["00:00:00:00:00:00", "dev", "pods", "dst", peer.address];
      await run("bridge", ["-n", name, "fdb", "append", ...entry]);
    }
  }
}

/** Sets the MTU of the tunnels and of the pod network, and routes all packets between nodes. */
export async function setMtus({ kubeSpanMtuBytes, ciliumMtuBytes }: MtuChain): Promise<void> {
  await routeThroughTunnels(allNodes, kubeSpanMtuBytes);
  for (const node of allNodes) await ip(node.name, `link set pods mtu ${ciliumMtuBytes} up`);
}

/** Options of `ping` for a packet that bypasses the tunnel and is too large for the underlay. */
export const bypass = [`-m${outerMark}`, "-Mdont", "-s2000"] as const;
