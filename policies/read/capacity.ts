import type { ResourceValidationArgs } from "@pulumi/policy";
import { controlPlanePods, defaultMaxPods } from "../../base/scheduling";
import { sum } from "../../base/sum";
import { binarySuffixes, parseQuantity } from "../../base/quantity";
import { resourceType } from "../../base/pulumi/resourceTypes";
import { type ServerType, serverTypes } from "../../config/sections/values/serverTypes";
import { valueAt } from "../../base/values";
import { currentStack } from "../engine/currentStack";
import { listAt } from "../../base/lists";

/** The effective request of a pod for one resource. A limit is the default of its request. */
export function podRequest(podSpec: unknown, resource: string): number {
  if (resource === "pods") return 1;
  const amountOf = (owner: unknown, kind: "requests" | "limits"): number | undefined =>
    parseQuantity(valueAt(owner, "resources", kind, resource));
  const requestOf = (owner: unknown): number =>
    amountOf(owner, "requests") ?? amountOf(owner, "limits") ?? 0;

  // Init containers run one at a time, beside the sidecars that have started before them.
  let sidecars = 0;
  let initPeak = 0;
  for (const container of listAt(podSpec, "initContainers")) {
    initPeak = Math.max(initPeak, sidecars + requestOf(container));
    if (valueAt(container, "restartPolicy") === "Always") sidecars += requestOf(container);
  }
  const running = sidecars + sum(listAt(podSpec, "containers").map(requestOf));
  const ofContainers = Math.max(initPeak, running);

  // The pod's own limit counts only if no container requests anything.
  const request = amountOf(podSpec, "requests") ?? (ofContainers || requestOf(podSpec));
  const overhead = parseQuantity(valueAt(podSpec, "overhead", resource)) ?? 0;
  return request + overhead;
}

/** What Talos reserves, the kubelet's eviction threshold, and the requests of the static pods. */
const ofWorker = { cores: 0.05, memoryMiB: 384 + 100, pods: 0 };
const ofControlPlane = { cores: 0.05 + 0.26, memoryMiB: 512 + 100 + 832, pods: controlPlanePods };
/** An estimate: only a running node reports what its firmware and kernel take. */
const afterKernel = (memoryMiB: number): number => memoryMiB * 0.98 - 256;

/** With any of these settings of the kubelet, the reserves are not those of Talos. */
const reserveSettings = ["systemReserved", "kubeReserved", "reservedSystemCPUs", "evictionHard"];

/** No resource has the size of an existing machine, but the stack file has. */
function statedSize(node: ResourceValidationArgs, key: "cores" | "memoryMiB"): unknown {
  const entries = [currentStack().statedNodes].flat();
  const entry = entries.find((candidate) => valueAt(candidate, "name") === node.props["hostname"]);
  return valueAt(entry, key);
}

/** What a node has of a resource for the pods of the program; NaN if the program does not state it. */
export function allocatable(
  resource: string,
  node: ResourceValidationArgs,
  inputs: readonly ResourceValidationArgs[],
  kubelet: (key: string) => unknown,
): number {
  const system = node.props["role"] === "controlplane" ? ofControlPlane : ofWorker;
  if (resource === "pods") return Number(kubelet("maxPods") ?? defaultMaxPods) - system.pods;
  if (reserveSettings.some(kubelet)) return NaN;

  const childOfType = (childType: string): unknown =>
    inputs.find(({ type, opts }) => type === childType && opts.parent === node.urn)?.props;
  const types: Readonly<Record<string, ServerType>> = serverTypes;
  const server = types[String(valueAt(childOfType(resourceType.server), "serverType"))];
  const vm = childOfType(resourceType.homeVm);

  const coresPerSocket = Number(
    server?.cores ?? valueAt(vm, "cpu", "cores") ?? statedSize(node, "cores"),
  );
  if (resource === "cpu") {
    const sockets = Number(valueAt(vm, "cpu", "sockets") ?? 1);
    return coresPerSocket * sockets - system.cores;
  }
  if (resource !== "memory") return NaN;
  const memoryMiB = server
    ? server.memoryGiB * 1_024
    : Number(valueAt(vm, "memory", "dedicated") ?? statedSize(node, "memoryMiB"));
  return Math.floor(afterKernel(memoryMiB) - system.memoryMiB) * binarySuffixes.Mi;
}
