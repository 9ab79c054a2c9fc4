import { gpuOperandSize } from "../../catalog/gpuOperator";
import { charts } from "../../catalog";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { Settings } from "../../config/sections/settings";
import { installChart } from "../shared/helm/charts";
import { resourcesOf } from "../../catalog/values";
import { gpuLabelKey } from "../../config/model/nodes/labels";
import {
  devicePluginValues,
  gpuNodeToleration,
  gpuOperatorValues,
  runtimeClassName,
} from "./gpuChartValues";

/**
 * Installs the NVIDIA device plugin or the GPU operator in its own namespace.
 *
 * @returns dependencies of pods that use the GPU
 */
export function createGpuStack(
  name: string,
  kind: Settings["inference"]["gpuStack"],
  {
    parent,
    dependsOn,
  }: { readonly parent: pulumi.Resource; readonly dependsOn: pulumi.Resource[] },
): readonly pulumi.Resource[] {
  const isOperator = kind === "gpu-operator";
  const chart = isOperator ? charts.gpuOperator : charts.nvidiaDevicePlugin;
  const namespace = new k8s.core.v1.Namespace(
    `${name}-driver`,
    {
      metadata: {
        name: chart.namespace,
        // The device plugin mounts directories of the host.
        labels: { "pod-security.kubernetes.io/enforce": "privileged" },
      },
    },
    { parent, dependsOn },
  );
  if (isOperator) {
    const { requests, limits } = resourcesOf(gpuOperandSize);
    const limitRange = new k8s.core.v1.LimitRange(
      `${name}-driver`,
      {
        metadata: { name: "operands", namespace: chart.namespace },
        // The operator sets no limits for init containers. A node that runs out of memory first kills
        // pods with a container without limits.
        spec: {
          limits: [
            {
              type: "Container",
              default: { memory: limits.memory },
              defaultRequest: { memory: requests.memory },
            },
          ],
        },
      },
      { parent, dependsOn: namespace },
    );
    // The operator creates the RuntimeClass.
    return [
      installChart(`${name}-gpu-operator`, charts.gpuOperator, gpuOperatorValues(), {
        parent,
        dependsOn: [namespace, limitRange],
      }),
    ];
  }
  const runtime = new k8s.node.v1.RuntimeClass(
    `${name}-runtime`,
    {
      metadata: { name: runtimeClassName },
      handler: runtimeClassName,
      // Only GPU nodes have the handler.
      scheduling: {
        nodeSelector: { [gpuLabelKey]: "true" },
        tolerations: [{ ...gpuNodeToleration }],
      },
    },
    { parent, dependsOn },
  );
  const plugin = installChart(
    `${name}-device-plugin`,
    charts.nvidiaDevicePlugin,
    devicePluginValues(),
    {
      parent,
      dependsOn: [namespace, runtime],
    },
  );
  return [plugin, runtime];
}
