import { type Json, textAt, valueAt } from "../../config/base/json";
import { patchesFor } from "../../config/model/nodes/patches";
import { majorityOf } from "../../config/model/nodes/topology";
import type { NodeSettings, Settings } from "../../config/sections/settings";
import type { TypedDocument } from "./document";

interface VxlanRule extends TypedDocument {
  readonly kind: "NetworkRuleConfig";
  readonly name: string;
  readonly portSelector: { readonly ports: readonly number[]; readonly protocol: "udp" };
  readonly ingress: readonly { readonly subnet: string }[];
}

const vxlanPort = 8472;

const allOf = (patches: Settings["talosPatches"]): readonly Json[] =>
  Object.values(patches).flat() as readonly Json[];

/** Whether a patch of the owner decides who reaches the port. */
function decidesPort(patch: Json): boolean {
  if (textAt(patch, "kind") === "NetworkDefaultActionConfig")
    return textAt(patch, "ingress") === "block";
  const ranges = [valueAt(patch, "portSelector", "ports") ?? []].flat();
  return (
    textAt(patch, "portSelector", "protocol") === "udp" &&
    ranges.some((range) => {
      const [first = 0, last = first] = JSON.stringify(range).match(/\d+/g)?.map(Number) ?? [];
      return first <= vxlanPort && vxlanPort <= last;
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
 * Closes Cilium's VXLAN, which has no authentication, to the LAN. Talos accepts all that arrives through KubeSpan, so
 * the rule lists other nodes only if they need the LAN. On a VPS, Hetzner's firewall closes the port.
 *
 * @param added the addresses of workers at home that are not in the settings
 */
export function vxlanRules(
  settings: Settings,
  node: NodeSettings,
  added: readonly string[] = [],
): readonly VxlanRule[] {
  const patches = patchesFor(node, settings.talosPatches) as readonly Json[];
  if (node.site !== "home" || patches.some(decidesPort)) return [];
  // With a route past the tunnels, a node at a new address would be cut off until all others are updated.
  if (allOf(settings.talosPatches).some((patch) => textAt(patch, "kind") === "RoutingRuleConfig"))
    return [];
  const atHome = settings.nodes.flatMap((peer) => (peer.site === "home" ? peer.address : []));
  const others = worksWithoutTunnels(settings) ? [...atHome, ...added] : [];
  const addresses = [...new Set([node.address, ...others])].toSorted();
  return [
    {
      apiVersion: "v1alpha1",
      kind: "NetworkRuleConfig",
      name: "hybrid-vxlan",
      portSelector: { ports: [vxlanPort], protocol: "udp" },
      ingress: addresses.map((address) => ({ subnet: `${address}/32` })),
    },
  ];
}
