import { table } from "../../cli/shared/table";
import { makeLab } from "../stackFile/source";
import type { ClusterView, WorkloadView } from "./clusterView";

/** Nodes with their number of pods, such as `lab-vps-cp-0, lab-vps-cp-1 ×2`. */
function placement({ readyOn }: WorkloadView, nodeCount: number): string {
  const nodes = [...new Set(readyOn)];
  if (nodes.length === nodeCount && readyOn.length === nodeCount) return "every node";
  const podsOn = (node: string): number => readyOn.filter((one) => one === node).length;
  return nodes.map((node) => (podsOn(node) > 1 ? `${node} ×${podsOn(node)}` : node)).join(", ");
}

/** What `hybrid lab` prints at its end: the nodes, their memory, the node of every workload, and commands to try. */
export function summary(
  { nodes, workloads, notSimulated }: ClusterView,
  kubeconfigFile: string,
  stackFile?: string,
): string {
  return [
    "Nodes",
    table(
      nodes.map(({ name, site, role, address, isReady }) => [
        site,
        name,
        role,
        address,
        isReady ? "Ready" : "NotReady",
      ]),
    ),
    "\nMemory",
    table(
      nodes.map(({ name, memory }) => [
        name,
        `requests ${memory.requestsMiB}`,
        `limits ${memory.limitsMiB}`,
        `of ${memory.allocatableMiB} MiB`,
      ]),
    ),
    "\nWorkloads",
    table(
      workloads.map((workload) => [
        `${workload.namespace}/${workload.name}`,
        workload.kind,
        `${workload.readyOn.length}/${workload.podCount}`,
        placement(workload, nodes.length),
        workload.isModelled ? "modelled" : "",
      ]),
    ),
    ...workloads.flatMap(({ namespace, name, waitsFor }) =>
      waitsFor.map((reason) => `  ${namespace}/${name} waits for a node: ${reason}`),
    ),
    ...notSimulated.map(
      ({ namespace, chart, reason }) =>
        `  ${namespace}: chart '${chart}' is not simulated: ${reason}`,
    ),
    "\nPods run no containers, so 'kubectl logs' and 'kubectl exec' do not work.",
    "\nNext",
    table([
      [
        `export KUBECONFIG=$PWD/${kubeconfigFile}`,
        "# use kubectl; 'hybrid tools' installs .tools/bin/kubectl",
      ],
      ["make drill", "# list the failure drills"],
      [
        `edit ${stackFile ?? "Pulumi.lab.yaml"}, then ${makeLab(stackFile)}`,
        "# change the cluster",
      ],
      ["hybrid lab down", "# remove everything"],
    ]),
  ].join("\n");
}
