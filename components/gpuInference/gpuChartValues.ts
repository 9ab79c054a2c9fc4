import { gpuOperandSize } from "../../catalog/gpuOperator";
import { resourcesOf } from "../../catalog/values";
import { gpuLabelKey } from "../../config/model/nodes/labels";
import { onSite } from "../../config/names/siteLabel";

/** Name of the RuntimeClass, and of the container runtime that the NVIDIA extension of Talos installs. */
export const runtimeClassName = "nvidia";

/** Toleration for the taint of GPU nodes. */
export const gpuNodeToleration = {
  key: gpuLabelKey,
  operator: "Exists",
  effect: "NoSchedule",
} as const;

/**
 * Values of the NVIDIA device plugin chart. The chart's default affinity needs the labels of Node Feature
 * Discovery, which is not installed. Do not set `config.map`: it adds containers without memory limits.
 * Without a driver, the plugin exits and is restarted. With `failOnInitError: false`, it would idle forever.
 */
export const devicePluginValues = () => ({
  runtimeClassName,
  failOnInitError: true,
  affinity: {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: {
        nodeSelectorTerms: [
          { matchExpressions: [{ key: gpuLabelKey, operator: "In", values: ["true"] }] },
        ],
      },
    },
  },
  tolerations: [gpuNodeToleration],
});

const disabled = { enabled: false };

/**
 * Values of the NVIDIA GPU operator chart. The Talos image contains the driver and the container toolkit.
 * Node Feature Discovery would run on every node, but the operator needs only three of its labels, which
 * the program sets.
 */
export function gpuOperatorValues() {
  const resources = resourcesOf(gpuOperandSize);
  return {
    operator: {
      nodeSelector: { ...onSite("home"), [gpuLabelKey]: "true" },
      tolerations: [gpuNodeToleration],
      // The chart's Job for this has no placement and no memory limit. The program applies the CRDs.
      upgradeCRD: false,
    },
    daemonsets: { tolerations: [gpuNodeToleration] },
    // Driver directory of the Talos extension.
    hostPaths: { driverInstallDir: "/usr/local" },
    nfd: disabled,
    driver: disabled,
    toolkit: disabled,
    devicePlugin: { enabled: true, resources },
    validator: { resources },
    gfd: disabled,
    dcgmExporter: disabled,
    migManager: disabled,
  };
}
