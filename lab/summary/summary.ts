import { table } from "../../cli/base/terminal/table";
import { isPackage } from "../../base/root";
import { makeLab } from "../stackFile/source";
import { type ClusterView, isComplete, type WorkloadView } from "./clusterView";

/** Nodes with their number of pods, such as `lab-vps-cp-0, lab-vps-cp-1 ×2`. */
function placement({ readyOn }: WorkloadView, nodeCount: number): string {
  const nodes = [...new Set(readyOn)];
  if (nodes.length === nodeCount && readyOn.length === nodeCount) return "every node";
  const podsOn = (node: string): number => readyOn.filter((nodeName) => nodeName === node).length;
  return nodes.map((node) => (podsOn(node) > 1 ? `${node} ×${podsOn(node)}` : node)).join(", ");
}

/** What a run of `hybrid lab` did. The paths are relative to the project. */
export interface LabRun {
  /** Such as `3 created, 140 unchanged`. */
  readonly changes: string;
  readonly warnings: readonly string[];
  readonly logFile: string;
  readonly kubeconfigFile: string;
  /** An absolute path, for a browser. */
  readonly mapFile: string;
  readonly stackFile?: string | undefined;
  readonly isVerbose: boolean;
}

const warningLimit = 3;

function workloadLines(
  { nodes, workloads, notSimulated }: ClusterView,
  isVerbose: boolean,
): readonly string[] {
  const rows = workloads
    .filter((workload) => isVerbose || !isComplete(workload))
    .map((workload) => [
      `${workload.namespace}/${workload.name}`,
      workload.kind,
      `${workload.readyOn.length}/${workload.podCount}`,
      placement(workload, nodes.length),
      workload.isModelled ? "modelled" : "",
    ]);
  const readyCount = workloads.filter(isComplete).length;
  return [
    `Workloads: ${readyCount} of ${workloads.length} are ready${isVerbose ? "" : "; --verbose lists them with their nodes"}`,
    ...(rows.length > 0 ? [table(rows)] : []),
    ...workloads.flatMap(({ namespace, name, waitsFor }) =>
      waitsFor.map((reason) => `  ${namespace}/${name} waits for a node: ${reason}`),
    ),
    ...notSimulated.map(
      ({ namespace, chart, reason }) =>
        `  ${namespace}: chart '${chart}' is not simulated: ${reason}`,
    ),
    "  Pods run no containers, so 'kubectl logs' and 'kubectl exec' do not work.",
  ];
}

function warningLines({ warnings }: LabRun): readonly string[] {
  const moreCount = warnings.length - warningLimit;
  return [
    ...warnings.slice(0, warningLimit).map((warning) => `  ${warning}`),
    ...(moreCount > 0 ? [`  and ${moreCount} more in the log`] : []),
  ];
}

/** What `hybrid lab` prints at its end. Unless something is wrong, it fits one screen. */
export function summary(view: ClusterView, run: LabRun): string {
  const { changes, logFile, kubeconfigFile, mapFile, stackFile, isVerbose } = run;
  const readyCount = view.nodes.filter(({ isReady }) => isReady).length;
  return [
    `Resources: ${changes}; the log is ${logFile}`,
    ...warningLines(run),
    `\nNodes: ${readyCount} of ${view.nodes.length} are ready; memory requests/limits of their pods in MiB`,
    table(
      view.nodes.map(({ name, site, role, address, isReady, memory }) => [
        name,
        site,
        role,
        address,
        `${memory.requestsMiB}/${memory.limitsMiB} of ${memory.allocatableMiB}`,
        isReady ? "" : "NotReady",
      ]),
    ),
    "",
    ...workloadLines(view, isVerbose),
    "\nNext",
    table([
      [`export KUBECONFIG=$PWD/${kubeconfigFile}`, "# 'hybrid tools' installs kubectl"],
      ["hybrid status --stack lab", "# what runs"],
      [makeLab(stackFile), "# again, after an edit"],
      ...(isPackage ? [] : [["make drill", "# list the failure drills"]]),
      ["hybrid lab down", "# remove everything"],
    ]),
    `Map: ${mapFile}`,
  ].join("\n");
}
