import { objectAt, objectsAt, textAt, valueAt } from "../../../../base/json";
import type { Site } from "../../../../config/sections/settings";
import { toStrings } from "../../../../base/values";
import { machineVendors } from "../../../../simulation/machineVendors";
import { reaches } from "../../../../simulation/network/kubeSpan";
import { readNetwork } from "../../../../simulation/network/network";
import type { Store } from "../../../../simulation/store";
import { quorumOf } from "../../../../simulation/talos/quorum";
import { recordsOf } from "../../../../simulation/talos/records";
import { participantsOf } from "../../../../simulation/talos/updateRecords";
import type { Cluster } from "../../grounds/cluster/cluster";
import type { ApiClient } from "../../../../lab/kubernetes/apiClient";
import type { ApiObject } from "../../../../lab/kubernetes/apiObject";
import { externalIpOf } from "../../../../lab/kubernetes/provider";
import type { ClusterView } from "../../../../lab/summary/clusterView";

/* What the lab shows of a failure. It reads neither the stack file nor the planning of the program. */

const probeName = "drill-probe";
// The complete example requires the label `owner`.
const probeLabels = { app: probeName, owner: "drill" };

/** Has no tolerations, so it has a pod on each node that can run an application. */
export const probe: ApiObject = {
  apiVersion: "apps/v1",
  kind: "DaemonSet",
  metadata: { name: probeName, namespace: "default" },
  spec: {
    selector: { matchLabels: probeLabels },
    template: {
      metadata: { labels: probeLabels },
      spec: { containers: [{ name: "pause", image: "registry.k8s.io/pause:3.10" }] },
    },
  },
};

/** Where Cilium is configured to receive the traffic of the Gateway, and that of the home proxy. */
export interface Entry {
  readonly nodes: readonly string[];
  /** Announced by one of the nodes. */
  readonly address?: string;
  /** The nodes on whose addresses the Service of the home proxy listens. */
  readonly homeNodes: readonly string[];
}

export async function entryOf(client: ApiClient): Promise<Entry> {
  const services = await client.list("v1", "Service");
  const proxy = services.find(({ metadata }) => metadata.name === "home-proxy");
  const addresses = toStrings(valueAt(proxy, "spec", "externalIPs"));
  const homeNodes = (await client.list("v1", "Node"))
    .filter((node) =>
      objectsAt(node, "status", "addresses").some((one) =>
        addresses.includes(externalIpOf(textAt(one, "address"))),
      ),
    )
    .map(({ metadata }) => metadata.name);
  return { ...(await gatewayOf(client)), homeNodes };
}

async function gatewayOf(client: ApiClient): Promise<Omit<Entry, "homeNodes">> {
  const maps = await client.list("v1", "ConfigMap", { namespace: "kube-system" });
  const config = maps.find(({ metadata }) => metadata.name === "cilium-config");
  const setting = (key: string): string => textAt(config, "data", key);
  const selected = async (labelSelector: string): Promise<readonly string[]> =>
    (await client.list("v1", "Node", { labelSelector })).map(({ metadata }) => metadata.name);
  if (setting("gateway-api-hostnetwork-enabled") === "true") {
    return { nodes: await selected(setting("gateway-api-hostnetwork-nodelabelselector")) };
  }
  const [policy] = await client.list("cilium.io/v2alpha1", "CiliumL2AnnouncementPolicy");
  const [pool] = await client.list("cilium.io/v2", "CiliumLoadBalancerIPPool");
  const address = textAt(objectsAt(pool, "spec", "blocks")[0], "start");
  const isAnnounced =
    setting("enable-l2-announcements") === "true" &&
    valueAt(policy, "spec", "loadBalancerIPs") === true;
  if (!isAnnounced || address === "") return { nodes: [] };
  const labels = objectAt(policy, "spec", "nodeSelector", "matchLabels");
  const selector = Object.keys(labels).map((key) => `${key}=${textAt(labels, key)}`);
  return { nodes: await selected(selector.join(",")), address };
}

export interface Observed {
  readonly world: Store;
  readonly cluster: Cluster;
  readonly entry: Entry;
  /** The cluster before the failure. */
  readonly before: ClusterView;
  /** Undefined while there is no API server. */
  readonly now: ClusterView | undefined;
}

const readyOn = (view: ClusterView | undefined, workload: string): readonly string[] =>
  view?.workloads.find(({ name }) => name === workload)?.readyOn ?? [];

/** Any port: KubeSpan carries all. */
const peerPort = 8201;

/** The state of the services, each in the words of the stack output `survival`. */
export async function observe({
  world,
  cluster,
  entry,
  before,
  now,
}: Observed): Promise<readonly string[]> {
  const network = readNetwork(world, machineVendors(world));
  const records = recordsOf(world);
  const [[clusterId] = [""]] = records.clusters.entries();
  const machines = participantsOf(world, records, network, clusterId);
  const isSeen = (node: string): boolean =>
    now?.nodes.some(({ name, isReady }) => name === node && isReady) === true;
  /** A kubelet that has lost the API keeps its pods. */
  const runningOn = (workload: string) =>
    machines.filter(({ name, machine }) =>
      isSeen(name)
        ? readyOn(now, workload).includes(name)
        : network.isUp(machine) && readyOn(before, workload).includes(name),
    );

  const proxies = runningOn("cilium-envoy").map(({ name }) => name);
  const listening = cluster.named(
    ({ name }) => entry.nodes.includes(name) && proxies.includes(name),
  );
  // An agent announces an address only while it renews a Lease.
  const announcing = listening.some((node) => readyOn(now, "cilium").includes(node));
  const announced = announcing && entry.address !== undefined ? [entry.address] : [];
  const servedOn = entry.address === undefined ? listening : announced;

  const hasHomeProxy = before.workloads.some(({ name }) => name === "home-proxy");
  const inLan = cluster.named(
    ({ name }) =>
      entry.homeNodes.includes(name) && runningOn("home-proxy").some((one) => one.name === name),
  );

  const ofMembers = before.workloads
    .filter(({ kind, name }) => kind === "StatefulSet" && /^(galera|openbao|vault)$/.test(name))
    .map(({ name, readyOn: members }) => {
      const all = machines.filter((machine) => members.includes(machine.name));
      const { margin } = quorumOf(all, runningOn(name), (from, to) =>
        reaches(network, from, to, peerPort),
      );
      return all.length > 1
        ? `services of three members ${margin >= 0 ? "keep" : "LOSE"} quorum`
        : `Vault ${margin >= 0 ? "up" : "DOWN"}`;
    });

  const podsAt = (site: Site, label: string): readonly string[] => {
    const isAtSite = (node: string): boolean => cluster.machine(node).site === site;
    if (!readyOn(before, probeName).some(isAtSite)) return [];
    const running = runningOn(probeName).filter(({ name }) => isAtSite(name));
    if (running.length === 0) return [`${label} pods down`];
    const isManaged = running.some(({ name }) => isSeen(name));
    return [`${label} pods ${isManaged ? "managed" : "unmanaged"}`];
  };

  return [
    `cluster ${(await cluster.writableOn()).length > 0 ? "up" : "DOWN"}`,
    `ingress ${servedOn.length > 0 ? `on ${servedOn.join(", ")}` : "DOWN"}`,
    ...(hasHomeProxy
      ? [`LAN ingress ${inLan.length > 0 ? `on ${inLan.join(", ")}` : "DOWN"}`]
      : []),
    ...new Set(ofMembers),
    ...podsAt("home", "home"),
    ...podsAt("vps", "VPS"),
  ];
}
