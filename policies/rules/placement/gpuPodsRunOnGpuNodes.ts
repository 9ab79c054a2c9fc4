import { featureOf } from "../../read/ancestry";
import { eligibleNodes, isOnGpu, nodeList } from "../../read/placement";
import { eachProgramWorkload } from "../../read/programWorkloads";
import { contentRule } from "../../engine/contentRule";
import { gpuRuntimeName } from "../../../config/model/apps/names";
import { resourceType } from "../../../config/base/pulumi/resourceTypes";
import { toText, valueAt } from "../../../config/base/values";
import { someContainer, type Workload } from "../../read/workloads";

const gpu = "nvidia.com/gpu";

function asksForGpu({ podSpec }: Workload): boolean {
  return someContainer(podSpec, (container) =>
    ["limits", "requests"].some((key) => valueAt(container, "resources", key, gpu) !== undefined),
  );
}

/**
 * A pod with a GPU request waits on other nodes forever. A pod with the NVIDIA runtime and without a
 * request can use every GPU of its node.
 */
export const gpuPodsRunOnGpuNodes = contentRule(
  {
    name: "gpu-pods-run-on-gpu-nodes",
    description:
      "Pods that use a GPU request it or are applications with `gpu`, and run on GPU nodes only.",
    severity: "high",
    remediationSteps:
      'set `nodeSelector: {nvidia.com/gpu: "true"}` and `resources.limits.nvidia.com/gpu`.',
    thresholds: {},
  },
  (program, _settings, report) => {
    const runtimesOfApps = program.inputs
      .filter(({ type, props }) => type === resourceType.app && props["gpu"] === true)
      .map(({ props }) => gpuRuntimeName(toText(props["app"])));
    eachProgramWorkload(program, (workload, nodes, urn) => {
      const { subject, placement, podSpec } = workload;
      // The device plugin requests no GPU.
      if (placement === "gpu") return;
      const isAsking = asksForGpu(workload);
      if (!isAsking && valueAt(podSpec, "runtimeClassName") === "nvidia") {
        const resource = program.inputs.find((one) => one.urn === urn);
        const readers = resource && featureOf(resource)?.privileges?.gpuReaders;
        if (readers?.includes(`${workload.namespace()}/${workload.name}`)) return;
        const actual = "uses the NVIDIA runtime without a GPU request";
        report({ subject, actual, expected: `a limit of ${gpu}`, urn });
      }
      const isSharing = runtimesOfApps.some((one) => one === valueAt(podSpec, "runtimeClassName"));
      if (!isAsking && !isSharing) return;
      const eligible = eligibleNodes(podSpec, nodes);
      const isRight = eligible.every((node) => isOnGpu(node) && node.site === "home");
      if (isRight && eligible.length > 0) return;
      const actual = `may run on ${nodeList(eligible)}`;
      report({ subject, actual, expected: "GPU nodes at home only", urn });
    });
  },
);
