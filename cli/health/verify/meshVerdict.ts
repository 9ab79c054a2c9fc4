import { type Finding, ok } from "../checks/check";
import { type Diagnosis, failed, notChecked } from "./diagnosis";
import { noTalosApi, type TalosNode } from "./talosNodes";

/** An entry of the discovery service, as a node has it. */
export interface Peer {
  readonly key: string;
  /** The name of its node. */
  readonly label: string;
  /** `up` means only a handshake within the last 275 seconds. */
  readonly state: string;
  readonly allowedIPs: readonly string[];
}

/** A request for the peers of a node. It went straight to that node, or through a control plane and its tunnel. */
export interface Look {
  readonly node: TalosNode;
  readonly through: TalosNode;
  readonly peers?: readonly Peer[];
  readonly error?: string;
}

const discoveryPage = "docs/operate/network.md#discovery-service";
const namesOf = (nodes: readonly TalosNode[]): string => nodes.map(({ name }) => name).join(", ");

const directLook = (looks: readonly Look[], node: TalosNode): Look | undefined =>
  looks.find((look) => look.node === node && look.through === node);

const peersOf = (looks: readonly Look[], node: TalosNode): readonly Peer[] | undefined =>
  looks.find((look) => look.node === node && look.peers)?.peers;

/** The requests that a control plane has forwarded. */
const forwarded = (looks: readonly Look[]): readonly Look[] =>
  looks.filter(({ node, through }) => node !== through && directLook(looks, through)?.peers);

/** Whether a request has shown that a control plane does not reach a node. */
export const hasCut = (looks: readonly Look[]): boolean =>
  forwarded(looks).some(({ peers }) => !peers);

/** WireGuard sends the packets for an address to one key. */
const holderOf = (peers: readonly Peer[], { address }: TalosNode): Peer | undefined =>
  peers.find(({ allowedIPs }) => allowedIPs.includes(`${address}/32`));

/** The entry that keeps a node's address from another entry of that node. */
function formerEntry(peers: readonly Peer[], node: TalosNode): Peer | undefined {
  const holder = holderOf(peers, node);
  const isDisplaced = (peer: Peer): boolean =>
    peer !== holder && peer.label === node.name && peer.state !== "down";
  return peers.some(isDisplaced) ? holder : undefined;
}

/** Why the nodes of `from` have no working tunnel to a node. */
function diagnosisOf(
  looks: readonly Look[],
  node: TalosNode,
  from: readonly TalosNode[],
): Diagnosis {
  const views = from.map((source) => peersOf(looks, source) ?? []);
  const [former] = views.flatMap((peers) => formerEntry(peers, node) ?? []);
  if (former) {
    return {
      cause: `the discovery service still lists a former machine at ${node.address}, with the key ${former.key}`,
      fix: "wait: that entry expires 30 minutes after its machine stopped",
    };
  }
  const own = peersOf(looks, node);
  const isRefused = directLook(looks, node)?.error?.includes("ECONNREFUSED");
  if (!own && isRefused && node.role === "worker") {
    return {
      cause: "the worker runs, but has no certificate, because it finds no control plane",
      fix: `if its console shows 'hello failed', let it reach the discovery service (${discoveryPage}); otherwise allow 51820/udp`,
    };
  }
  const isOffOr = own ? "" : `${node.name} is off, or `;
  const unlisted = views.some((peers) => !holderOf(peers, node))
    ? node
    : from.find((source) => own !== undefined && !holderOf(own, source));
  if (unlisted) {
    return {
      cause: `${isOffOr}one of these nodes does not reach the discovery service (${discoveryPage})`,
      fix: own
        ? `talosctl --endpoints ${unlisted.address} --nodes ${unlisted.address} logs controller-runtime | grep -i discovery`
        : "start the node; if it runs, look for 'hello failed' on its console",
    };
  }
  const isRemote = from.every(({ site }) => site !== node.site);
  const isAtHome = [node, ...from].every(({ site }) => site === "home");
  const filter = isAtHome ? "the firewall of Proxmox" : "a router or firewall";
  return {
    cause: `${isOffOr}${isRemote ? "the link between the sites is down, or " : ""}${filter} drops 51820/udp`,
    fix: [
      ...(own ? [] : ["start the node"]),
      ...(isRemote ? ["check the internet connection at home"] : []),
      "allow that port",
    ].join(", or "),
  };
}

function findingOf(
  looks: readonly Look[],
  nodes: readonly TalosNode[],
  node: TalosNode,
  allowsBypass: boolean,
): Finding {
  const problem = (seen: string, from: readonly TalosNode[], effect = ""): Finding =>
    failed(node.name, `${seen} ${namesOf(from)}${effect}`, diagnosisOf(looks, node, from));
  const measured = forwarded(looks);
  const cut = measured.flatMap((look) => (look.node === node && !look.peers ? look.through : []));
  if (cut.length > 0) return problem("is not reachable from", cut);

  // A request also succeeds outside the tunnel, and a worker forwards none.
  const whoseEntry = (test: (entry: Peer | undefined) => boolean): readonly TalosNode[] =>
    nodes.filter((source) => {
      const peers = peersOf(looks, source);
      return source !== node && peers !== undefined && test(holderOf(peers, node));
    });
  const unaware = whoseEntry((entry) => entry === undefined);
  // Talos has no rule for the address of an unknown peer, whatever `allowDownPeerBypass` is.
  if (unaware.length > 0)
    return problem("is not discovered by", unaware, ", so packets to it are not encrypted");
  const down = whoseEntry((entry) => entry?.state !== "up");
  const effect = `, so packets to it are ${allowsBypass ? "not encrypted" : "dropped"}`;
  if (down.length > 0) return problem("has no tunnel from", down, effect);

  if (!peersOf(looks, node)) return noTalosApi(node.name, directLook(looks, node)?.error ?? "");
  const own = measured.filter((look) => look.node === node || look.through === node);
  const partners = nodes.filter((partner) =>
    own.some(
      (look) => partner !== node && look.peers && [look.node, look.through].includes(partner),
    ),
  );
  if (partners.length === 0) {
    const fix = "fix the other nodes first";
    return notChecked(node.name, "runs, but no request has passed its tunnels", fix);
  }
  const names = partners.length === nodes.length - 1 ? "every other node" : namesOf(partners);
  return ok(node.name, `exchanges packets with ${names}`);
}

/** One finding for each node. Entries of removed nodes do not count: they stay until the discovery service forgets them. */
export function meshVerdict(looks: readonly Look[], allowsBypass: boolean): readonly Finding[] {
  const nodes = [...new Set(looks.map(({ node }) => node))];
  return nodes.map((node) => findingOf(looks, nodes, node, allowsBypass));
}
