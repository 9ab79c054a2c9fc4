import { isReady } from "../../../../components/shared/kubernetes/readiness";
import { allNodes } from "../../../../config/model/nodes/allNodes";
import type { Node } from "../../../../base/kubernetes/kinds/builtIn";
import { gpuLabelKey } from "../../../../config/model/nodes/labels";
import { valueAt } from "../../../../base/values";
import {
  conditionOf,
  createdAt,
  findNamed,
  nameOf,
  nodeNameOf,
} from "../../../stack/cluster/objects";
import type { StatusContext } from "../context";
import type { Problem } from "../report";

/** A node offers its GPU once the driver is loaded and the device plugin runs. */
const driverSeconds = 600;

const countOf = (node: Node, field: "capacity" | "allocatable"): number =>
  Number(node.status?.[field]?.[gpuLabelKey] ?? 0);

/** Of a ready node that has `gpu` in the stack file. Only `hybrid:inference` installs what offers a GPU. */
export function lostGpuProblem(
  { cluster, settings }: Pick<StatusContext, "cluster" | "settings">,
  name: string,
): Problem | undefined {
  const node = findNamed(cluster.lists.nodes, name);
  const stated = allNodes(settings).find((candidate) => candidate.name === name);
  const wantsGpu =
    settings.inference.hostname !== undefined && valueAt(stated, "gpu") !== undefined;
  if (!wantsGpu || node === undefined || !isReady(node)) return undefined;
  const [known, offered] = [countOf(node, "capacity"), countOf(node, "allocatable")];
  if (offered > 0 && offered >= known) return undefined;
  const readySince = conditionOf(node, "Ready")?.lastTransitionTime;
  // The kubelet also withdraws the GPU while a deployment replaces the plugin.
  const hasNewPlugin = cluster.lists.pods
    .filter((pod) => nodeNameOf(pod) === name && nameOf(pod).startsWith("nvidia-device-plugin"))
    .some((pod) => cluster.secondsSince(createdAt(pod)) < driverSeconds);
  if (hasNewPlugin || cluster.secondsSince(readySince, name) < driverSeconds) {
    const cause = `${name} does not offer its GPU yet`;
    return { kind: "starting", state: "starting", cause, next: "wait, then hybrid status" };
  }
  return {
    kind: "device",
    state: "degraded",
    cause: `${name} has lost its GPU`,
    impact: "a running model fails or uses the processor, and no new pod gets the GPU",
    next: `read the driver's errors: talosctl -n ${String(valueAt(stated, "address"))} dmesg | grep NVRM (docs/runbooks/alerts.md#gpugone)`,
  };
}
