import { clusterMtu } from "../../../../config/model/network/mtuChain";
import { allNodes } from "../../../../config/model/nodes/allNodes";
import type { Settings } from "../../../../config/sections/settings";
import { type Finding, ok } from "../../checks/check";
import { type ClusterCheck, lackingPeers, type VerifyContext } from "../check";
import { type Diagnosis, failed, restartCilium } from "../diagnosis";
import { download, largeKiB, namesOf, onEachNode, ports, type Probe } from "../probes";

/** Of IPv4 and ICMP. */
const headerBytes = 28;

const noRoute = (from: Probe, to: readonly Probe[]): Diagnosis => ({
  cause: to.every(({ node }) => node.site !== from.node.site)
    ? "KubeSpan is down between the sites: a router or firewall drops 51820/udp"
    : "KubeSpan is down between these nodes, or Cilium has no route to them",
  fix: `talosctl --nodes ${from.nodeAddress} get kubespanpeerstatuses; if all peers are up, ${restartCilium}`,
});

export function smallMtu(
  mtuBytes: number,
  { sites, nodes }: Pick<Settings, "sites" | "nodes">,
): Diagnosis {
  const { podRouteMtuBytes, underlayMtuBytes } = clusterMtu(sites);
  if (mtuBytes > podRouteMtuBytes) {
    return {
      cause: `pods have an MTU of ${mtuBytes}, but the stack file results in ${podRouteMtuBytes}`,
      fix: "remove MTU from hybrid:helmValues.cilium, if it is there, and run 'hybrid up'",
    };
  }
  const site = nodes.some((node) => node.site === "home") ? "home" : "vps";
  return {
    cause: `a link between the nodes carries less than ${underlayMtuBytes} bytes (PPPoE: 1492, DS-Lite: 1460 or less)`,
    fix: `lower hybrid:sites.${site}.underlayMtuBytes, and run 'hybrid up'`,
  };
}

const lossyLink: Diagnosis = {
  cause: "the link is overloaded or loses packets, or the network card corrupts offloaded segments",
  fix: "run it again on an idle link; then switch off segmentation offload on the host's network card",
};

/** TCP hides a small MTU by probing, so a ping tests the size. Its reply tests the other direction. */
async function fromNode(
  { sandbox, settings }: VerifyContext,
  from: Probe,
  others: readonly Probe[],
): Promise<readonly Finding[]> {
  const { mtuBytes, node } = from;
  const url = ({ podAddress }: Probe): string => `http://${podAddress}:${ports.main}`;
  const steps = [
    {
      command: (to: Probe) => download(url(to)),
      seen: "no connection to",
      diagnosis: (to: readonly Probe[]) => noRoute(from, to),
    },
    {
      command: (to: Probe) => ["ping", "-c1", "-W2", `-s${mtuBytes - headerBytes}`, to.podAddress],
      seen: `small packets arrive, but those of ${mtuBytes} bytes do not at`,
      diagnosis: () => smallMtu(mtuBytes, settings),
    },
    {
      command: (to: Probe) => download(`${url(to)}/large`),
      seen: `a download of ${largeKiB} KiB stalls from`,
      diagnosis: () => lossyLink,
    },
  ];
  const findings: Finding[] = [];
  let targets = others;
  for (const { command, seen, diagnosis } of steps) {
    if (targets.length === 0) break;
    const outcomes = await sandbox.exec(from.pod, targets.map(command));
    const lost = targets.filter((_, index) => outcomes[index]?.isOk !== true);
    if (lost.length > 0)
      findings.push(failed(node.name, `${seen} ${namesOf(lost)}`, diagnosis(lost)));
    targets = targets.filter((target) => !lost.includes(target));
  }
  if (findings.length > 0) return findings;
  const peers =
    others.length === allNodes(settings).length - 1
      ? "every other node"
      : "the other nodes with pods";
  return [ok(node.name, `pods reach ${peers} with packets of ${mtuBytes} bytes`)];
}

export const network: ClusterCheck = {
  title: "sending packets between all nodes",
  lacking: lackingPeers,
  run: async (context) => {
    const probes = await context.probes();
    return onEachNode(probes, async (from) => {
      const others = probes.running.filter((probe) => probe !== from);
      return others.length > 0 ? fromNode(context, from, others) : [];
    });
  },
};
