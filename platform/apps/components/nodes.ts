import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { gpuLabelKey } from "../../../config/model/nodes/labels";
import { gpuRuntimeName } from "../model/names";
import type { App } from "../model/apps";
import { hybridPlacement } from "../../../config/model/nodes/placement";
import {
  gpuNodeToleration,
  runtimeClassName,
} from "../../../components/gpuInference/gpuChartValues";
import { onNodesOf, onWorkloadNodes } from "../../../components/shared/workloads/placement";

/** Affinity of the pods of an application. */
export const affinityOf = (app: App): object =>
  app.gpu === true
    ? onNodesOf(app.site)
    : onWorkloadNodes(app.site, app.placement ?? hybridPlacement);

/** The part of a pod's spec that narrows `affinityOf` to a node, or to those with a GPU. */
export function chosenNodes({ node, gpu }: App) {
  const nodeSelector = {
    ...(gpu === true && { [gpuLabelKey]: "true" }),
    ...(node !== undefined && { "kubernetes.io/hostname": node }),
  };
  return {
    ...(Object.keys(nodeSelector).length > 0 && { nodeSelector }),
    ...(gpu === true && { tolerations: [gpuNodeToleration] }),
  };
}

/**
 * The NVIDIA runtime gives the GPU to a container with these variables. It requests none from the device plugin,
 * whose only GPU belongs to the model server. The plugin's time slicing would isolate nothing either.
 */
export const gpuVariables = {
  NVIDIA_VISIBLE_DEVICES: "all",
  NVIDIA_DRIVER_CAPABILITIES: "compute,video,utility",
} as const;

/** A RuntimeClass of its own: that of the model server exists only with `hybrid:inference`. */
export const gpuRuntime = (name: string, app: App, opts: pulumi.CustomResourceOptions) =>
  new k8s.node.v1.RuntimeClass(
    `${name}-runtime`,
    { metadata: { name: gpuRuntimeName(app.name) }, handler: runtimeClassName },
    opts,
  );
