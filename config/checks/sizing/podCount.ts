import { controlPlanePods, defaultMaxPods } from "../../../base/scheduling";
import { editFix } from "../../problems/fix";
import { installedPods } from "../../model/cluster/memory";
import { patchesFor } from "../../model/nodes/patches";
import { sum } from "../../../base/sum";
import { isUntainted, type TopologyNode } from "../../model/nodes/topology";
import type { Problem } from "../../problems/problem";
import { valueAt } from "../../../base/values";
import { type Check, nodesOf, type PartialSettings } from "../common/check";
import { appPods } from "../common/readApps";

/** Each node has a /24 of `network.podCidr`. */
const addressesPerNode = 250;
/** CoreDNS, which Talos installs, and room for jobs and for rolling updates. */
const reservedPods = 10;

function maxPodsOf({ talosPatches }: PartialSettings, node: TopologyNode): number {
  const values = patchesFor(node, talosPatches).map((patch) =>
    valueAt(patch, "machine", "kubelet", "extraConfig", "maxPods"),
  );
  return values.findLast((value) => typeof value === "number") ?? defaultMaxPods;
}

/** Warns if the nodes of a site accept fewer pods than the platform and the applications have there. */
export const podCount: Check = (settings) =>
  (["vps", "home"] as const).flatMap((site): Problem[] => {
    const nodes = nodesOf(settings)
      .map(({ node }) => node)
      .filter((node) => node.site === site && isUntainted(node));
    const ofApps = appPods(settings, site).filter(({ usesGpu }) => !usesGpu).length;
    if (nodes.length === 0 || ofApps === 0) return [];
    const installed = installedPods(settings).map(({ placement, replicas = 1, ...pods }) => {
      if (placement === "every") return nodes.length;
      if (placement === "members") return nodes.filter(({ localPathGiB }) => localPathGiB).length;
      if (pods.site !== site) return 0;
      return pods.isSpread === true ? Math.min(replicas, nodes.length) : replicas;
    });
    const controlPlanes = nodes.filter(({ role }) => role === "controlplane").length;
    const others = sum(installed) + controlPlanePods * controlPlanes + reservedPods;
    const limit = sum(nodes.map((node) => Math.min(maxPodsOf(settings, node), addressesPerNode)));
    if (ofApps + others <= limit) return [];
    const message =
      `expected at most ${limit} pods ${site === "home" ? "at home" : "on the VPS"}, the sum of the nodes' maxPods, ` +
      `got ${ofApps} of applications and ${others} for the platform and its jobs; further pods stay Pending`;
    const raise = `, or add '- {machine: {kubelet: {extraConfig: {maxPods: ${addressesPerNode}}}}}' to hybrid:talosPatches.all`;
    const fix = `add a node${ofApps + others <= addressesPerNode * nodes.length ? raise : ""}`;
    return [{ path: "apps", message, ...editFix(fix), isWarning: true, countsWorkers: true }];
  });
