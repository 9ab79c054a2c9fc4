import { type Json, textAt, valueAt } from "../../../base/json";
import { patchesFor } from "../../../config/model/nodes/patches";
import { majorityOf } from "../../../config/model/nodes/topology";
import type { NodeSettings, Settings } from "../../../config/sections/settings";
import type { TypedDocument } from "./document";

type Protocol = "tcp" | "udp";

interface NetworkRule extends TypedDocument {
  readonly kind: "NetworkRuleConfig";
  readonly name: string;
  readonly portSelector: { readonly ports: readonly number[]; readonly protocol: Protocol };
  readonly ingress: readonly { readonly subnet: string }[];
}

const vxlanPort = 8472;
/** Of Cilium's agent, operator and Envoy, and of Hubble. */
const ciliumMetricsPorts = [9962, 9963, 9964, 9965];

const allOf = (patches: Settings["talosPatches"]): readonly Json[] =>
  Object.values(patches).flat() as readonly Json[];

/** Whether a patch of the owner decides who reaches the port. */
function decidesPort(patch: Json, protocol: Protocol, port: number): boolean {
  if (textAt(patch, "kind") === "NetworkDefaultActionConfig")
    return textAt(patch, "ingress") === "block";
  const ranges = [valueAt(patch, "portSelector", "ports") ?? []].flat();
  return (
    textAt(patch, "portSelector", "protocol") === protocol &&
    ranges.some((range) => {
      const [first = 0, last = first] = JSON.stringify(range).match(/\d+/g)?.map(Number) ?? [];
      return first <= port && port <= last;
    })
  );
}

/**
 * Whether pods at home can work without the tunnels. Nodes that start without the discovery service send their packets
 * in clear, and start pods if they have a majority of etcd.
 */
export function worksWithoutTunnels({ cluster, nodes, talosPatches }: Settings): boolean {
  const controlPlanes = nodes.filter(({ role }) => role === "controlplane");
  return (
    cluster.allowDownPeerBypass ||
    controlPlanes.filter(({ site }) => site === "home").length >= majorityOf(controlPlanes) ||
    allOf(talosPatches).some((patch) => valueAt(patch, "allowDownPeerBypass") === true)
  );
}

/**
 * Closes the ports without authentication to the LAN: Cilium's VXLAN, and the metrics. Talos accepts all that arrives
 * through KubeSpan, so the rules list other nodes only if they need the LAN. On a VPS, Hetzner's firewall closes the ports.
 *
 * @param added the addresses of workers at home that are not in the settings
 */
export function lanRules(
  settings: Settings,
  node: NodeSettings,
  added: readonly string[] = [],
): readonly NetworkRule[] {
  if (node.site !== "home") return [];
  // With a route past the tunnels, a node at a new address would be cut off until all others are updated.
  if (allOf(settings.talosPatches).some((patch) => textAt(patch, "kind") === "RoutingRuleConfig"))
    return [];
  const patches = patchesFor(node, settings.talosPatches) as readonly Json[];
  const atHome = settings.nodes.flatMap((peer) => (peer.site === "home" ? peer.address : []));
  const others = worksWithoutTunnels(settings) ? [...atHome, ...added] : [];
  const nodes = [...new Set([node.address, ...others])]
    .toSorted()
    .map((address) => `${address}/32`);
  const rule = (
    name: string,
    protocol: Protocol,
    all: readonly number[],
    subnets: readonly string[],
  ): readonly NetworkRule[] => {
    const ports = all.filter(
      (port) => !patches.some((patch) => decidesPort(patch, protocol, port)),
    );
    if (ports.length === 0) return [];
    const [portSelector, ingress] = [{ ports, protocol }, subnets.map((subnet) => ({ subnet }))];
    return [{ apiVersion: "v1alpha1", kind: "NetworkRuleConfig", name, portSelector, ingress }];
  };
  const ofFeatures = (settings.features ?? []).flatMap(({ plan }) => plan.metricsPorts ?? []);
  const metricsPorts = [...new Set([...ciliumMetricsPorts, ...ofFeatures])].toSorted(
    (left, right) => left - right,
  );
  return [
    ...rule("hybrid-vxlan", "udp", [vxlanPort], nodes),
    // A scraper reaches its own node from the address of its pod.
    ...rule("hybrid-metrics", "tcp", metricsPorts, [...nodes, settings.network.podCidr]),
  ];
}
