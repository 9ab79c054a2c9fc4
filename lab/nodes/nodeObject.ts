import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../base/json";
import type { SimulatedNode } from "../../simulation/simulatedNode";
import type { ApiObject } from "../kubernetes/apiObject";

/** Label of every Node of the lab, with the state of its kubelet. */
export const kubeletLabel = "lab.hybrid.cluster/kubelet";

/** Selects the nodes whose kubelet runs. */
export const runningNodesSelector = `${kubeletLabel}=running`;

/** Taints that the control plane adds to a node that is not ready. */
const isCondition = (taint: JsonObject): boolean =>
  textAt(taint, "key").startsWith("node.kubernetes.io/");

/** The part of a Node that its kubelet and Talos own, for server-side apply. */
export function nodeObject(node: SimulatedNode, live?: ApiObject): ApiObject {
  const { name, labels, annotations = {}, taints, isAlive } = node;
  // Kubernetes rejects another provider ID.
  const providerID = textAt(live, "spec", "providerID") || node.providerID;
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      annotations: {
        "volumes.kubernetes.io/controller-managed-attach-detach": "true",
        ...annotations,
      },
      labels: {
        "kubernetes.io/arch": "amd64",
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": "linux",
        ...labels,
        [kubeletLabel]: isAlive ? "running" : "stopped",
      },
    },
    spec: {
      taints: [
        ...objectsAt(live, "spec", "taints").filter(isCondition),
        ...taints.map((taint): JsonObject => ({ ...taint })),
      ],
      ...(providerID !== undefined && { providerID }),
    },
  };
}

/** The status that a kubelet reports, as a patch. */
export function nodeStatus(node: SimulatedNode, live?: ApiObject): Json {
  const { name, kubeletVersion, talosVersion = "simulated", bootId = "" } = node;
  const { cpu, memoryMiB, pods, extended = {} } = node.capacity;
  const { internal, external } = node.addresses;
  const capacity = {
    // Removes devices that the machine no longer has.
    ...Object.fromEntries(
      Object.keys(objectAt(live, "status", "capacity")).map((resource) => [resource, null]),
    ),
    cpu: `${cpu}`,
    memory: `${memoryMiB}Mi`,
    pods: `${pods}`,
    // A node without it runs no pod that requests some. The lab writes nothing to it.
    "ephemeral-storage": "40Gi",
    ...Object.fromEntries(Object.entries(extended).map(([key, count]) => [key, `${count}`])),
  };
  return {
    capacity,
    allocatable: capacity,
    addresses: [
      { type: "InternalIP", address: internal },
      ...(external === undefined ? [] : [{ type: "ExternalIP", address: external }]),
      { type: "Hostname", address: name },
    ],
    nodeInfo: {
      architecture: "amd64",
      operatingSystem: "linux",
      osImage: `Talos (${talosVersion})`,
      kubeletVersion,
      kubeProxyVersion: kubeletVersion,
      machineID: name,
      systemUUID: name,
      bootID: bootId,
      containerRuntimeVersion: "containerd://lab",
      kernelVersion: "lab",
    },
  };
}
