import { galeraName, pdnsLabels } from "../../../components/galeraDns/names";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { inferenceName } from "../../../components/gpuInference/names";
import { isReady } from "../../../components/shared/kubernetes/readiness";
import { vaultNamespace } from "../../../components/vault/names";
import type { Node, PersistentVolume, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { isExternal } from "../../../platform/apps/model/external";
import { coreNamespaces, namespaceOwners } from "../../../config/model/cluster/installedParts";
import { knativeServiceName } from "../../../platform/apps/model/scaleToZero";
import { parseQuantity } from "../../../base/quantity";
import type { Settings } from "../../../config/sections/settings";
import { sharedStorageClass } from "../../../config/sections/sharedStorage";
import { mayRunOn, mountsVolume, requestOf, selects } from "../../health/pods/podFit";
import {
  controllerOf,
  isActive,
  isOfJob,
  labelOf,
  nameOf,
  namespaceOf,
  nodeNameOf,
} from "../../stack/cluster/objects";
import {
  databaseTitle,
  kindOf,
  type MapNode,
  type MapPod,
  type MapWorkload,
  dnsServerName,
  type Placement,
  plannedNode,
  quorumServices,
} from "./model";
import { runningApps } from "./plannedPlacement";

/** The objects of a cluster that the map reads. */
export interface ClusterObjects {
  readonly nodes: readonly Node[];
  readonly pods: readonly Pod[];
  readonly volumes: readonly PersistentVolume[];
}

const mebibyte = 2 ** 20;

/** The names that the docs use, by `<section>/<workload>`. */
const titles: Readonly<Record<string, string>> = {
  [`dns/${galeraName}`]: quorumServices.dns,
  "dns/pdns-api": "PowerDNS API",
  "vault/openbao": quorumServices.vault,
  "vault/vault": quorumServices.vault,
  [`inference/${inferenceName}`]: "model server",
};

function liveNode(planned: MapNode, object: Node | undefined): MapNode {
  if (object === undefined) return { ...planned, problem: "not in the cluster" };
  const addresses = object.status?.addresses ?? [];
  const address = addresses.find(({ type }) => type === "ExternalIP") ?? addresses[0];
  const allocatable = parseQuantity(object.status?.allocatable?.["memory"] ?? "");
  return {
    ...planned,
    address: planned.address ?? address?.address ?? undefined,
    capacityMiB: allocatable ? allocatable / mebibyte : planned.capacityMiB,
    problem: isReady(object) ? undefined : "not ready",
  };
}

const ownerKind = (pod: Pod): string => controllerOf(pod)?.kind ?? "";

/** A ReplicaSet has the name of its Deployment and a hash. A static pod ends with the name of its node. */
function workloadName(pod: Pod): string {
  // Each name server has a Deployment of its own.
  if (selects({ matchLabels: pdnsLabels("server") }, pod)) return dnsServerName;
  // Each revision of a Knative Service has a Deployment of its own.
  const service = labelOf(pod, "serving.knative.dev/service");
  if (service === knativeServiceName(namespaceOf(pod))) return namespaceOf(pod);
  if (service !== "") return service;
  const owner = controllerOf(pod)?.name ?? "";
  if (ownerKind(pod) === "ReplicaSet") return owner.replace(/-[^-]+$/, "");
  if (labelOf(pod, "cnpg.io/cluster") !== "") return databaseTitle(owner);
  if (ownerKind(pod) === "Node") return nameOf(pod).replace(`-${owner}`, "");
  return owner || nameOf(pod);
}

const isPerNode = (pod: Pod): boolean => ["DaemonSet", "Node"].includes(ownerKind(pod));

function livePod(pod: Pod, { nodes, volumes }: ClusterObjects): MapPod {
  const hasVolume = volumes.some(
    (volume) => mountsVolume(pod, volume) && volume.spec?.storageClassName !== sharedStorageClass,
  );
  // Other controllers wait until the failed node confirms the end of the pod.
  const isReplaced = ownerKind(pod) === "ReplicaSet";
  return {
    node: nodeNameOf(pod) || undefined,
    requestMiB: requestOf(pod, "memory") / mebibyte,
    isReady: isReady(pod),
    movesTo: isReplaced ? nodes.filter((node) => mayRunOn(pod, node, [], volumes)).map(nameOf) : [],
    hasVolume,
  };
}

/** The nodes of the stack file with the pods that the cluster runs. */
export function livePlacement(settings: Settings, cluster: ClusterObjects): Placement {
  const owners = namespaceOwners(settings);
  const apps = runningApps(settings).map(({ name }) => name);
  const external = runningApps(settings)
    .filter(isExternal)
    .map(({ name }) => name);
  const running = cluster.pods.filter((pod) => isActive(pod) && !isOfJob(pod));
  const groups = Map.groupBy(running, (pod) => `${namespaceOf(pod)}/${workloadName(pod)}`);
  const workloads = [...groups].map(([key, pods]): MapWorkload => {
    const [first = {}] = pods;
    const [namespace, name] = [namespaceOf(first), workloadName(first)];
    const common = { isPerNode: isPerNode(first), pods: pods.map((pod) => livePod(pod, cluster)) };
    if (apps.includes(namespace) && name === namespace)
      return { ...common, name, kind: "app", app: name };
    // Git or Helm names these workloads.
    if (external.includes(namespace)) return { ...common, name: key, kind: "app", app: namespace };
    const isOurs = owners.has(namespace) || coreNamespaces.includes(namespace);
    if (!isOurs || namespace === "default") return { ...common, name: key, kind: "app" };
    // Every cluster has the namespace of Vault, so no section owns it.
    const section = namespace === vaultNamespace ? "vault" : owners.get(namespace);
    const kind = kindOf(name, section, common.isPerNode);
    return { ...common, name: titles[`${section ?? ""}/${name}`] ?? name, kind, section };
  });
  const absent = apps
    .filter((name) => !workloads.some(({ app }) => app === name))
    .map((name): MapWorkload => ({ name, app: name, kind: "app", isPerNode: false, pods: [] }));
  const objectOf = (name: string): Node | undefined =>
    cluster.nodes.find((node) => nameOf(node) === name);
  return {
    nodes: allNodes(settings).map((node) => liveNode(plannedNode(node), objectOf(node.name))),
    workloads: [...workloads, ...absent],
  };
}
