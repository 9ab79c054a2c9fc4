import type { PlannedPods } from "../../model/plans/plan";
import { changesFix, editFix, settingFix } from "../../problems/fix";
import { homeAccessPods } from "../../model/network/appAccess";
import { type InstalledPods, installedPods } from "../../model/cluster/memory";
import { sum } from "../../../base/sum";
import { isUntainted, runsWorkloads, topologyOf } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import type { HomeNodeSettings } from "../../sections/settings";
import type { ValidParts } from "../../sections/values/validParts";
import { type Check, homeNodesOf, type PartialSettings } from "../common/check";
import { appPods } from "../common/readApps";

/** Memory for Talos, the kubelet and the pods of the core that run on every node. */
const workerSystemMiB = 2_048;
/** Memory for etcd, the API server, the scheduler and the controller manager. */
const controlPlaneMiB = 1_024;

const systemMiBOf = ({ role }: ValidParts<HomeNodeSettings>): number =>
  workerSystemMiB + (role === "controlplane" ? controlPlaneMiB : 0);

const isOfFeature = ({ features = [] }: PartialSettings, { section }: InstalledPods): boolean =>
  features.some(({ key }) => key === section);

/** The pods of the applications with `gpu`. */
const podsOnGpu = (settings: PartialSettings): readonly PlannedPods[] =>
  appPods(settings, "home")
    .filter(({ usesGpu }) => usesGpu)
    .map(({ path, requestsMiB, limitsMiB }) => ({
      name: `hybrid:${path}`,
      placement: "gpu",
      size: { requestMiB: requestsMiB, limitMiB: limitsMiB },
    }));

/** The pods that cannot leave a home worker, beside those that `systemMiBOf` covers. */
function boundPods(
  settings: PartialSettings,
  installed: readonly InstalledPods[],
  { gpu, localPathGiB }: ValidParts<HomeNodeSettings>,
): readonly PlannedPods[] {
  const bound = installed.filter((pods) => {
    const { placement } = pods;
    if (placement === "members") return gpu === undefined && Boolean(localPathGiB);
    if (placement === "gpu") return gpu !== undefined;
    return placement === "every" && isOfFeature(settings, pods);
  });
  return [...bound, ...(gpu === undefined ? homeAccessPods(settings) : podsOnGpu(settings))];
}

const requestOf = ({ size }: PlannedPods): number => Math.ceil(size.requestMiB);

const tooSmallNodes = (
  settings: PartialSettings,
  installed: readonly InstalledPods[],
): readonly Problem[] =>
  homeNodesOf(settings).flatMap(({ path: nodePath, node }): Problem[] => {
    const { memoryMiB, role } = node;
    if (memoryMiB === undefined || role === undefined || !runsWorkloads(node)) return [];
    const systemMiB = systemMiBOf(node);
    const pods = boundPods(settings, installed, node).filter((pod) => requestOf(pod) > 0);
    const minimumMiB = systemMiB + sum(pods.map(requestOf));
    if (pods.length === 0 || memoryMiB >= minimumMiB) return [];
    const path = `${nodePath}.memoryMiB`;
    const parts = pods.map((pod) => `${pod.name} ${requestOf(pod)}`).join(", ");
    const message = `expected at least ${minimumMiB} (${parts}, system ${systemMiB}), got ${memoryMiB}`;
    return [{ path, message, ...settingFix(path, minimumMiB) }];
  });

/** Checks that each home worker has enough memory for the pods that are bound to it. */
export const homeMemory: Check = (settings) =>
  homeNodesOf(settings).length === 0 ? [] : tooSmallNodes(settings, installedPods(settings));

/** Each pod of the applications, features and operators at home, with the path that sizes it. */
function podsAtHome(settings: PartialSettings, installed: readonly InstalledPods[]) {
  const { alwaysOn } = topologyOf(settings);
  const ofFeatures = installed
    .filter((pods) => pods.site === "home")
    .filter((pods) => pods.placement === "vps" || isOfFeature(settings, pods))
    .flatMap((pods) => {
      const { section = "helmValues", replicas = 1, isSpread } = pods;
      const pod = { section, path: pods.section ?? "nodes", requestsMiB: requestOf(pods) };
      const isOnePerNode = isSpread === true && pods.placement === "vps";
      const length = isOnePerNode ? Math.min(replicas, alwaysOn.length) : replicas;
      return Array.from({ length }, () => pod);
    });
  const ofApps = appPods(settings, "home")
    .filter(({ usesGpu }) => !usesGpu)
    .map(({ path, requestsMiB }) => ({
      section: "apps",
      path: `${path}.memoryMiB`,
      requestsMiB,
    }));
  return [...ofApps, ...ofFeatures].filter(({ requestsMiB }) => requestsMiB > 0);
}

type Pod = ReturnType<typeof podsAtHome>[number];

const totalOf = (pods: readonly Pod[]): number => sum(pods.map(({ requestsMiB }) => requestsMiB));

/** A pod cannot span nodes. It needs a place of its size, as does each larger pod. */
function unplacedPod(pods: readonly Pod[], freeByNode: readonly number[]): Pod | undefined {
  const places = (sizeMiB: number): number =>
    sum(freeByNode.map((free) => Math.floor(free / sizeMiB)));
  return pods
    .toSorted((left, right) => right.requestsMiB - left.requestsMiB)
    .find((pod, larger) => places(pod.requestsMiB) <= larger);
}

const gibMiB = 1_024;
const maximumNodeMiB = 4_194_304;

/** The whole GiB that one node needs in addition, so that all pods fit. */
function lackingMiB(pods: readonly Pod[], [own = 0, ...others]: readonly number[]): number {
  let added = gibMiB * Math.max(0, Math.ceil((totalOf(pods) - own - sum(others)) / gibMiB));
  while (unplacedPod(pods, [own + added, ...others]) !== undefined) added += gibMiB;
  return added;
}

/** Checks that the nodes at home can run all applications and features of their site. */
export const homeAppMemory: Check = (settings) => {
  const installed = installedPods(settings);
  const pods = podsAtHome(settings, installed);
  const sections = [...new Set(pods.map(({ section }) => section))];
  const [first] = sections;
  const workers = homeNodesOf(settings).filter(({ node }) => isUntainted(node));
  // Other checks report a site without nodes for these pods, and a node that is too small for itself.
  if (first === undefined || topologyOf(settings).alwaysOn.length === 0) return [];
  if (workers.some(({ node }) => node.memoryMiB === undefined)) return [];
  if (tooSmallNodes(settings, installed).length > 0) return [];
  const nodes = workers
    .map(({ path, node: { memoryMiB = 0, ...node } }) => {
      const usedMiB = systemMiBOf(node) + sum(boundPods(settings, installed, node).map(requestOf));
      return { path, memoryMiB, freeMiB: memoryMiB - usedMiB };
    })
    .toSorted((left, right) => right.freeMiB - left.freeMiB);
  const [largest] = nodes;
  if (largest === undefined) return [];
  const freeByNode = nodes.map(({ freeMiB }) => Math.max(0, freeMiB));
  const unplaced = unplacedPod(pods, freeByNode);
  const isTooMuch = totalOf(pods) > sum(freeByNode);
  if (!isTooMuch && unplaced === undefined) return [];
  const addedMiB = lackingMiB(pods, freeByNode.with(0, largest.freeMiB));
  const lower = `lower the memory in ${sections.map((section) => `hybrid:${section}`).join(", ")}`;
  const value = largest.memoryMiB + addedMiB;
  const fix =
    value > maximumNodeMiB
      ? editFix(lower)
      : changesFix([{ path: `${largest.path}.memoryMiB`, value }], lower);
  if (isTooMuch || unplaced === undefined) {
    const message = `expected memory requests of at most ${sum(freeByNode)} MiB at home, got ${totalOf(pods)}`;
    return [
      { path: first === "helmValues" ? "nodes" : first, message, ...fix, countsWorkers: true },
    ];
  }
  const message = `expected a pod that fits on one home worker, got ${unplaced.requestsMiB} MiB; the workers have ${freeByNode.join(" and ")} MiB for all applications`;
  return [{ path: unplaced.path, message, ...fix, countsWorkers: true }];
};
