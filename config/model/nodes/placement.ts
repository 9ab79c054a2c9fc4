import type { ChartValues, InstalledChart } from "../../../catalog/chart";
import { singleReplicaValues } from "../../../catalog/values";
import { mergeValues } from "../../../base/values";
import type { Site } from "../../sections/settings";
import { runsWorkloads, type TopologySettings, topologyOf } from "./topology";

/** The part of the topology that decides where pods run. It names no node, so a new node restarts no pod. */
export interface ClusterPlacement {
  /** Site of the operators. */
  readonly core: Site;
  /** Replicas of an operator. */
  readonly replicas: 1 | 2;
  /** Site of the pods that other services do not depend on. */
  readonly bulkSite: Site;
  /** Site of the nodes on which the Gateway listens. */
  readonly entrySite: Site;
  /** Whether a control plane at home runs workloads. */
  readonly usesHomeControlPlanes: boolean;
}

/** The placement of a hybrid cluster. It is the default for callers that pass no nodes. */
export const hybridPlacement: ClusterPlacement = {
  core: "vps",
  replicas: 2,
  bulkSite: "home",
  entrySite: "vps",
  usesHomeControlPlanes: false,
};

export function placementOf(settings: TopologySettings): ClusterPlacement {
  if (settings.nodes === undefined) return hybridPlacement;
  const { core, replicas, bulkSite, entry } = topologyOf(settings);
  const usesHomeControlPlanes = settings.nodes.some(
    (node) => node?.site === "home" && node.role === "controlplane" && runsWorkloads(node),
  );
  return { core, replicas, bulkSite, entrySite: entry.site, usesHomeControlPlanes };
}

/** The values of an operator's chart. On one node, it has one replica and no disruption budget. */
export const withReplicas = <Values extends ChartValues>(
  chart: InstalledChart,
  { replicas }: Pick<ClusterPlacement, "replicas">,
  values: Values,
): Values => (replicas > 1 ? values : (mergeValues(values, singleReplicaValues(chart)) as Values));
