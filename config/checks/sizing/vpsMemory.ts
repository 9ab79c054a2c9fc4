import { editFix } from "../../problems/fix";
import { installedParts } from "../../model/cluster/installedParts";
import { memoryOnOneVps } from "../../model/cluster/memory";
import { isUntainted, topologyOf } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import type { VpsNodeSettings } from "../../sections/settings";
import { serverTypes } from "../../sections/values/serverTypes";
import type { ValidParts } from "../../sections/values/validParts";
import { type AppPod, type Check, type PartialSettings, vpsNodesOf } from "../common/check";
import { fittingTypes, type TypeName } from "./serverTypeChoice";
import { appPods } from "../common/readApps";
import { sum } from "../../../base/sum";

/**
 * Largest sums of all pods, as shares of a VPS. Talos, the API server and etcd use the memory that no pod
 * requests. Pods rarely reach their limits at the same time.
 */
const maximumShares = { requests: 0.7, limits: 1.5 } as const;

/** A further worker without Galera and Vault only adds room. */
export const runsQuorumPods = (node: ValidParts<VpsNodeSettings>): boolean =>
  node.role !== "worker" || node.localPathGiB !== 0;

/** Without a home site for bulk data, the VPS that remain after a failure share the applications. */
function appsOnOneVps(settings: PartialSettings): Pick<AppPod, "requestsMiB" | "limitsMiB"> {
  const { length } = vpsNodesOf(settings).filter(({ node }) => isUntainted(node));
  const remaining = topologyOf(settings).bulkSite === "vps" ? Math.max(1, length - 1) : 1;
  const pods = appPods(settings, "vps");
  const share = (kind: "requestsMiB" | "limitsMiB"): number => {
    const sizes = pods.map((pod) => pod[kind]);
    return Math.max(Math.ceil(sum(sizes) / remaining), ...sizes);
  };
  return { requestsMiB: share("requestsMiB"), limitsMiB: share("limitsMiB") };
}

/** A message for each sum of memory that is too large for a server type. */
function shortages(settings: PartialSettings, type: TypeName): readonly string[] {
  const memoryMiB = serverTypes[type].memoryGiB * 1_024;
  const program = memoryOnOneVps(settings);
  const apps = appsOnOneVps(settings);
  return (["requests", "limits"] as const).flatMap((kind) => {
    const sumMiB = Math.ceil(program[`${kind}MiB`] + apps[`${kind}MiB`]);
    const maximumMiB = Math.floor(memoryMiB * maximumShares[kind]);
    if (sumMiB <= maximumMiB) return [];
    const share = `${100 * maximumShares[kind]} % of ${type}`;
    const ofApps = apps[`${kind}MiB`] > 0 ? `, of which hybrid:apps has ${apps[`${kind}MiB`]}` : "";
    return `expected memory ${kind} of at most ${maximumMiB} MiB on a VPS (${share}), got ${sumMiB}${ofApps}`;
  });
}

/** Whether one VPS of a type can run the pods of both. */
export const fitsOnVps = (settings: PartialSettings, type: TypeName): boolean =>
  shortages(settings, type).length === 0;

/** Checks that the smallest VPS can run all pods of the other VPS. */
export const vpsMemory: Check = (settings) => {
  const nodes = vpsNodesOf(settings).filter(({ node }) => isUntainted(node));
  const members = nodes.filter(({ node }) => runsQuorumPods(node));
  const [smallest] = (members.length > 0 ? members : nodes)
    .flatMap(({ node: { serverType, location = settings.sites?.vps?.location ?? "" } }) =>
      serverType === undefined ? [] : [{ serverType, location, size: serverTypes[serverType] }],
    )
    .toSorted((left, right) => left.size.memoryGiB - right.size.memoryGiB);
  if (smallest === undefined) return [];
  const { serverType, location } = smallest;
  // No pod of the model API runs on a VPS.
  const sections = [
    "apps",
    ...new Set(installedParts(settings).flatMap(({ section }) => section ?? [])),
  ]
    .filter((section) => section !== "inference")
    .map((section) => `hybrid:${section}`);
  // A further VPS takes a share of the applications.
  const ofApps = appPods(settings, "vps").length > 0 && ({ countsWorkers: true } as const);
  return shortages(settings, serverType).map((message): Problem => {
    const [larger] = fittingTypes(settings, location, (type) => fitsOnVps(settings, type));
    const choice = larger === undefined ? "" : `choose a larger serverType, such as ${larger}, or `;
    const fix = editFix(`${choice}lower the memory in ${sections.join(", ")} or hybrid:helmValues`);
    return { path: "nodes", message, ...fix, ...ofApps };
  });
};
