import { appsIn } from "../../../platform/apps/model/resolved";
import { allNodes } from "../../../config/model/nodes/allNodes";
import { isStopped } from "../../../platform/apps/model/stopped";
import { hasGpu } from "../../../config/model/nodes/labels";
import { type App, sidecarsOf } from "../../../platform/apps/model/apps";
import { homeAccessPods } from "../../../config/model/network/appAccess";
import { type InstalledPods, installedPods } from "../../../config/model/cluster/memory";
import { sum } from "../../../base/sum";
import { isUntainted, topologyOf } from "../../../config/model/nodes/topology";
import type { NodeSettings, Settings, Site } from "../../../config/sections/settings";
import { hasClaim } from "../../deploy/cost/claims";
import {
  isNameServer,
  kindOf,
  type MapPod,
  type MapWorkload,
  dnsServerName,
  type Placement,
  plannedNode,
} from "./model";

/** A workload before its pods have nodes. */
interface Demand extends Omit<MapWorkload, "pods"> {
  readonly nodes: readonly NodeSettings[];
  /** `each`: one pod on each of `nodes`, which stays there. */
  readonly replicas: number | "each";
  readonly requestMiB: number;
  readonly hasVolume: boolean;
}

/** The applications that run permanently. */
export const runningApps = (settings: Settings): readonly App[] =>
  appsIn(settings).filter((app) => app.schedule === undefined && !isStopped(app));

const workersAt = (settings: Settings, site: Site | undefined): readonly NodeSettings[] =>
  allNodes(settings).filter(
    (node) => isUntainted(node) && (site === undefined || node.site === site),
  );

const gpuNodes = (settings: Settings): readonly NodeSettings[] => allNodes(settings).filter(hasGpu);

/** The nodes that each have one of these pods. Undefined if the scheduler chooses. */
function fixedNodesOf(
  settings: Settings,
  { name, placement }: InstalledPods,
): readonly NodeSettings[] | undefined {
  if (placement === "members") return topologyOf(settings).quorum;
  if (placement === "gpu") return gpuNodes(settings);
  if (name === dnsServerName)
    return allNodes(settings).filter((node) => isNameServer(settings, node.name));
  return undefined;
}

function installedDemand(settings: Settings, pods: InstalledPods): Demand {
  const { name, section, placement, site, isSpread, replicas = 1, size } = pods;
  const isPerNode = placement === "every" || pods.isDaemonSet === true;
  const atSite = allNodes(settings).filter((node) => site === undefined || node.site === site);
  const workers = workersAt(settings, site);
  const isBound = placement === "members" || placement === "gpu";
  const own = fixedNodesOf(settings, pods);
  // A CSI controller tolerates the taints of a site without workers.
  const nodes = own ?? (isPerNode || workers.length === 0 ? atSite : workers);
  const plan = settings.features?.find(({ key }) => key === section)?.plan;
  return {
    name,
    section,
    kind: kindOf(name, section, isPerNode),
    isPerNode,
    nodes,
    replicas:
      own !== undefined || isPerNode
        ? "each"
        : Math.min(replicas, isSpread === true ? nodes.length : replicas),
    requestMiB: size.requestMiB,
    hasVolume: isBound || hasClaim(plan ?? {}, name),
  };
}

const appDemand = (settings: Settings, app: App): Demand => ({
  name: app.name,
  app: app.name,
  kind: "app",
  isPerNode: false,
  nodes: (app.gpu ? gpuNodes(settings) : workersAt(settings, app.site)).filter(
    ({ name }) => name === (app.node ?? app.volumesOn ?? name),
  ),
  replicas: app.replicas,
  requestMiB: app.memoryMiB + sum(sidecarsOf(app).map(({ memoryMiB }) => memoryMiB)),
  hasVolume: Object.keys(app.volumes).length > 0,
});

const demandsOf = (settings: Settings): readonly Demand[] => [
  ...runningApps(settings).map((app) => appDemand(settings, app)),
  ...installedPods(settings)
    // The program switches off the workloads of a chart that have no size.
    .filter(({ size }) => size.requestMiB > 0)
    // It is a container of the Galera pods.
    .filter(({ name }) => name !== "Galera agent")
    .map((pods) => installedDemand(settings, pods)),
  ...homeAccessPods(settings).map(({ name, size }): Demand => ({
    name,
    kind: "system",
    isPerNode: true,
    nodes: workersAt(settings, "home"),
    replicas: "each",
    requestMiB: size.requestMiB,
    hasVolume: false,
  })),
];

/** Estimates the nodes of all pods: replicas avoid each other, and the emptiest node is next. */
export function plannedPlacement(settings: Settings): Placement {
  const nodes = allNodes(settings).map(plannedNode);
  const shares = new Map(nodes.map(({ name }) => [name, 0]));
  const place = ({ nodes: allowed, replicas, requestMiB, hasVolume }: Demand): MapPod[] => {
    const names = allowed.map(({ name }) => name);
    const pods: MapPod[] = [];
    const load = (name: string): number =>
      10 * pods.filter(({ node }) => node === name).length + (shares.get(name) ?? 0);
    while (pods.length < (replicas === "each" ? names.length : replicas)) {
      const [best] = names.toSorted((a, b) => load(a) - load(b));
      const node = nodes.find(({ name }) => name === best);
      if (node) shares.set(node.name, (shares.get(node.name) ?? 0) + requestMiB / node.capacityMiB);
      const movesTo = replicas === "each" ? [] : names;
      pods.push({ node: best, requestMiB, isReady: best !== undefined, movesTo, hasVolume });
    }
    return pods;
  };
  const demands = demandsOf(settings);
  const rank = ({ replicas, requestMiB }: Demand): number =>
    replicas === "each" ? Number.MAX_SAFE_INTEGER : requestMiB;
  const placed = new Map(
    demands.toSorted((a, b) => rank(b) - rank(a)).map((demand) => [demand, place(demand)]),
  );
  const workloads = demands.map((demand): MapWorkload => {
    const { name, kind, section, app, isPerNode } = demand;
    return { name, kind, section, app, isPerNode, pods: placed.get(demand) ?? [] };
  });
  return { nodes, workloads };
}
