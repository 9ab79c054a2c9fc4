import {
  endpointDocument,
  joinAddress,
  nearestControlPlane,
} from "../../../components/talosNode/machineConfig/cluster";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { serializeDocument } from "../../../components/talosNode/machineConfig/document";
import {
  addressDocument,
  nodeDocuments,
} from "../../../components/talosNode/machineConfig/machineDocuments";
import { clusterMtu } from "../../../config/model/network/mtuChain";
import type { NodeSettings, Settings } from "../../../config/sections/settings";

/** Documentation network (RFC 5737), for addresses that Hetzner assigns during the deployment. */
const placeholderPrefix = "203.0.113.";

/** Address of a node, or a placeholder if Hetzner assigns it. */
function addressOf(node: NodeSettings, index: number): string {
  if (node.site === "home") return node.address;
  return node.primaryIpv4?.address ?? `${placeholderPrefix}${index + 1}`;
}

/** Address of the Kubernetes API endpoint in the machine config of a node. */
function apiServerAddress(nodes: readonly NodeSettings[], node: NodeSettings): string {
  const [first, ...others] = nodes.filter(({ role }) => role === "controlplane");
  if (node.role === "controlplane" || first === undefined) {
    return joinAddress(nodes, node.name) ?? addressOf(node, nodes.indexOf(node));
  }
  const apiServer = nearestControlPlane([first, ...others], node.site);
  return addressOf(apiServer, nodes.indexOf(apiServer));
}

/** The patches that the program applies to the generated machine config of a node. */
export function nodeConfiguration(settings: Settings, node: NodeSettings): string {
  const { sites } = settings;
  const nodes = allNodes(settings);
  return [
    ...nodeDocuments(settings, node, clusterMtu(sites)),
    addressDocument(node, addressOf(node, nodes.indexOf(node))),
    endpointDocument(apiServerAddress(nodes, node)),
  ]
    .map(serializeDocument)
    .join("---\n");
}
