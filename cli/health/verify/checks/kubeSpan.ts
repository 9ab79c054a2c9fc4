import type { ClientCredentials } from "../../../../components/shared/certificates/clientCertificate";
import { listResources } from "../../../../components/talosNode/gate/machineState";
import { type JsonObject, textAt } from "../../../../base/json";
import { messageOf } from "../../../../base/messageOf";
import { type ClusterCheck, lackingPeers } from "../check";
import { textsAt } from "../../../base/textsAt";
import { hasCut, type Look, meshVerdict } from "../meshVerdict";
import { onTalosNodes, requestSeconds, type TalosNode } from "../talosNodes";

/** Talos updates the states every 30 seconds. */
const settleSeconds = 35;

/** Asks a node for its peers. Through a control plane, it asks every node, on one connection. */
function looksThrough(
  through: TalosNode,
  nodes: readonly TalosNode[],
  client: ClientCredentials,
): readonly Promise<Look>[] {
  const connection = {};
  return (through.role === "controlplane" ? nodes : [through]).map(async (node) => {
    const target = { endpoint: through.address, node: node.address };
    const list = (type: string): Promise<readonly JsonObject[]> =>
      listResources(target, client, "kubespan", `${type}.kubespan`, requestSeconds, connection);
    try {
      const [specs, statuses] = await Promise.all([
        list("KubeSpanPeerSpecs"),
        list("KubeSpanPeerStatuses"),
      ]);
      const states = new Map(statuses.map((status) => [status["id"], textAt(status, "state")]));
      const peers = specs.map((spec) => ({
        key: textAt(spec, "id"),
        label: textAt(spec, "label"),
        state: states.get(spec["id"]) ?? "unknown",
        allowedIPs: textsAt(spec, "allowedIPs"),
      }));
      return { node, through, peers };
    } catch (error) {
      return { node, through, error: messageOf(error) };
    }
  });
}

export const kubeSpan: ClusterCheck = {
  title: "sending requests through the tunnels of KubeSpan",
  lacking: lackingPeers,
  run: (context) =>
    onTalosNodes(context, async (nodes, client) => {
      let cuts = 0;
      return context.sandbox.until(
        async () => {
          const looks = await Promise.all(
            nodes.flatMap((node) => looksThrough(node, nodes, client)),
          );
          cuts = hasCut(looks) ? cuts + 1 : 0;
          return meshVerdict(looks, context.settings.cluster.allowDownPeerBypass);
        },
        // A request that fails twice needs no newer state.
        (findings) => cuts > 1 || findings.every(({ outcome }) => outcome !== "problem"),
        settleSeconds,
      );
    }),
};
