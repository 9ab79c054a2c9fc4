import { size } from "../../../../catalog/chart";
import { images } from "../../../../catalog/images";
import type { CoreSettings } from "../../../../config/sections/settings";
import { tunnelMetric } from "./targets";
import { type Container, dataDirectory, fieldVariable } from "./workload";

/*
 * Talos has no metric of KubeSpan, and nothing fails while nodes bypass a tunnel. But the IPv6 address of a peer's
 * link `kubespan` is reachable only through the tunnel. The peer's node-exporter reports that address, and the Talos
 * API listens on it. A peer that is off gets no series.
 */
const script = String.raw`trap exit TERM
port=$1; shift
while :; do
  for peer; do
    name=${"${peer%=*}"} address=${"${peer#*=}"} up=0
    [ "$name" != "$NODE" ] || continue
    links=$(timeout 10 wget -qO- "http://$address:$port/metrics?collect[]=netdev") || continue
    inside=$(echo "$links" | sed -n 's/^node_network_address_info{address="\(fd[0-9a-f:]*\)",device="kubespan".*/\1/p')
    [ -n "$inside" ] && timeout 10 nc -w 5 "$inside" 50000 </dev/null >/dev/null && up=1
    echo "${tunnelMetric}{peer=\"$name\"} $up"
  done >${dataDirectory}/new
  mv ${dataDirectory}/new ${dataDirectory}/kubespan.prom
  sleep 30 & wait $!
done`;

/** The nodes that can reach each other without a tunnel, as `name=address`. The firewall of a VPS prevents that. */
export function lanPeers({ nodes }: Pick<CoreSettings, "nodes">): readonly string[] {
  const peers = nodes.flatMap((node) =>
    node.site === "home" ? `${node.name}=${node.address}` : [],
  );
  return peers.length > 1 ? peers.sort() : [];
}

/** What the probe needs of node-exporter. */
export const tunnelProbeFlags = [
  "--collector.netdev.address-info",
  `--collector.textfile.directory=${dataDirectory}`,
] as const;

/** Runs beside node-exporter, which serves its file. It needs no privileges. */
export const tunnelProbe = (peers: readonly string[], nodePort: number): Container => ({
  name: "tunnels",
  image: images.busybox,
  size: size(1, 4, 32),
  args: ["sh", "-c", script, "sh", String(nodePort), ...peers],
  env: [fieldVariable("NODE", "spec.nodeName")],
});
