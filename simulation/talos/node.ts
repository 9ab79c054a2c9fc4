import { contains } from "../../base/cidr";
import { schematicAnnotation } from "../../config/model/nodes/schematicId";
import type { SimulatedNode } from "../simulatedNode";
import type { Machine } from "../machine";
import type { NodeConfiguration } from "./configuration";
import { bootOf, type InstalledMachine } from "./records";

/** Resources that Talos reserves for the system, and the kubelet's eviction threshold. */
const reserved = {
  cpu: 0.05,
  memoryMiB: { controlplane: 512, worker: 384 },
  evictionMiB: 100,
} as const;
const podsPerNode = 110;
const gpuResource = "nvidia.com/gpu";
export const gpuModule = "nvidia";

export const nodeName = (machine: Machine, { hostname }: NodeConfiguration): string =>
  hostname ?? `talos-${Buffer.from(machine.id).toString("hex").slice(-6)}`;

/** Address of the kubelet and of etcd. */
export function nodeAddress({ addresses }: Machine, { addressSubnets }: NodeConfiguration): string {
  const isInSubnet = (address: string): boolean =>
    addressSubnets.some((cidr) => contains(cidr, address));
  return (
    (addressSubnets.length === 0 ? undefined : addresses.find(isInSubnet)) ?? addresses[0] ?? ""
  );
}

/** The node as its kubelet registers it. */
export function simulatedNode(
  machine: Machine,
  record: InstalledMachine,
): Omit<SimulatedNode, "isAlive"> {
  const configuration = record.running;
  const boot = bootOf(machine, record);
  const { role, labels, taints, kubeletVersion, kernelModules, providerId } = configuration;
  const hasDriver = machine.gpuCount > 0 && kernelModules.includes(gpuModule);
  return {
    name: nodeName(machine, configuration),
    labels,
    taints,
    capacity: {
      cpu: machine.cpuCount - reserved.cpu,
      memoryMiB: machine.memoryMiB - reserved.memoryMiB[role] - reserved.evictionMiB,
      pods: configuration.maxPods ?? podsPerNode,
      ...(hasDriver && { extended: { [gpuResource]: machine.gpuCount } }),
    },
    ...(providerId !== undefined && { providerID: providerId }),
    addresses: { internal: nodeAddress(machine, configuration) },
    kubeletVersion,
    talosVersion: boot.version,
    annotations: boot.schematic ? { [schematicAnnotation]: boot.schematic } : {},
    bootId: boot.id,
    staticPods: configuration.staticPods,
  };
}
