import { isWriter } from "../../cli/stack/cluster/writingJobs";
import { refusalCode } from "../../platform/backups/components/names";
import { type Json, objectAt, objectsAt, textAt } from "../../base/json";
import type { Store } from "../../simulation/store";
import type { ApiClient } from "../kubernetes/apiClient";
import { type ApiObject, isReady, referenceTo, uidOf } from "../kubernetes/apiObject";
import type { Controller } from "../kubernetes/controllers";
import { pullError } from "./brokenImages";
import { runningNodesSelector } from "./nodeObject";
import { mountVolumes } from "./volumeManager";

const condition = (type: string, isTrue: boolean, now: string) => ({
  type,
  status: isTrue ? "True" : "False",
  lastTransitionTime: now,
});

/** Conditions that a kubelet reports while its node has enough resources. */
function nodeConditions(now: string): Json {
  return ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"].map((type) => ({
    ...condition(type, type === "Ready", now),
    lastHeartbeatTime: now,
    reason: "Simulated",
    message: "",
  }));
}

/** The conditions of a pod, except for those that the scheduler sets. */
const podConditions = (pod: ApiObject, isRunning: boolean, now: string): Json => [
  ...objectsAt(pod, "status", "conditions").filter(({ type }) => type === "PodScheduled"),
  ...["PodReadyToStartContainers", "Initialized"].map((type) => condition(type, true, now)),
  ...["ContainersReady", "Ready"].map((type) => condition(type, isRunning, now)),
];

/** The status of a pod whose containers have all started. A pod of a Job has also completed, unless it had data to restore. */
function startedStatus(pod: ApiObject, hostIP: string, podIP: string, now: string): Json {
  const isRunning = textAt(objectsAt(pod, "metadata", "ownerReferences")[0], "kind") !== "Job";
  const [phase, exitCode, reason] = isWriter(pod)
    ? ["Failed", refusalCode, "Error"]
    : ["Succeeded", 0, "Completed"];
  const state = isRunning
    ? { running: { startedAt: now } }
    : { terminated: { exitCode, reason, startedAt: now, finishedAt: now } };
  return {
    phase: isRunning ? "Running" : phase,
    conditions: podConditions(pod, isRunning, now),
    startTime: now,
    hostIP,
    hostIPs: [{ ip: hostIP }],
    podIP,
    podIPs: [{ ip: podIP }],
    containerStatuses: objectsAt(pod, "spec", "containers").map((container) => ({
      name: textAt(container, "name"),
      image: textAt(container, "image"),
      imageID: "",
      restartCount: 0,
      ready: isRunning,
      started: isRunning,
      state,
    })),
  };
}

/** Reports that a pod cannot download its image. Like a kubelet, it alternates between an attempt and a pause. */
async function failPull(client: ApiClient, pod: ApiObject, now: string): Promise<void> {
  const reason = Date.parse(now) % 12_000 < 6_000 ? "ErrImagePull" : "ImagePullBackOff";
  const [reported] = objectsAt(pod, "status", "containerStatuses");
  if (textAt(reported, "state", "waiting", "reason") === reason) return;
  const state = { waiting: { reason, message: pullError(objectAt(pod, "spec")) ?? "" } };
  const containerStatuses = objectsAt(pod, "spec", "containers").map((container) => ({
    name: textAt(container, "name"),
    image: textAt(container, "image"),
    imageID: "",
    restartCount: 0,
    ready: false,
    state,
  }));
  const status = { conditions: podConditions(pod, false, now), containerStatuses };
  await client.patch(referenceTo(pod), { status }, "status");
}

/** Unused addresses of the pod network of a node. */
function* freeAddresses(node: ApiObject, used: ReadonlySet<string>): Generator<string, undefined> {
  const [network = ""] = textAt(node, "spec", "podCIDR").split(/\.\d+\//);
  for (let host = 2; network !== "" && host < 255; host += 1) {
    if (!used.has(`${network}.${host}`)) yield `${network}.${host}`;
  }
}

const isDeleted = (pod: ApiObject): boolean => textAt(pod, "metadata", "deletionTimestamp") !== "";
const phaseOf = (pod: ApiObject): string => textAt(pod, "status", "phase");

/** Reports the end of a pod before the object is deleted. Jobs and endpoints rely on it. */
async function end(client: ApiClient, pod: ApiObject): Promise<void> {
  if (!["Succeeded", "Failed"].includes(phaseOf(pod))) {
    const conditions = podConditions(pod, false, new Date().toISOString());
    await client.patch(referenceTo(pod), { status: { phase: "Failed", conditions } }, "status");
  }
  await client.delete(referenceTo(pod), { isForced: true });
}

/**
 * Replaces the kubelets of the nodes that run: starts and ends pods, and reports the nodes as ready.
 *
 * @param isReal selects the pods that another controller starts and ends
 * @param world has the disks; without it, no pod waits for one
 */
export function simulatedPods(isReal?: (pod: ApiObject) => boolean, world?: Store): Controller {
  /** Resource versions of the pods that were changed here, until the watch delivers a newer version. */
  const handled = new Map<string, string>();
  const reconcile = async (client: ApiClient): Promise<void> => {
    const now = new Date().toISOString();
    const nodes = await client.list("v1", "Node", { labelSelector: runningNodesSelector });
    const pods = await client.list("v1", "Pod");
    const waiting = world ? await mountVolumes(world, client, nodes, pods) : [];
    const used = new Set(pods.map((pod) => textAt(pod, "status", "podIP")));
    const work = nodes
      .filter((node) => !isReady(node))
      .map((node) =>
        client.patch(referenceTo(node), { status: { conditions: nodeConditions(now) } }, "status"),
      );
    for (const node of nodes) {
      const addresses = freeAddresses(node, used);
      const nodeAddress = textAt(objectsAt(node, "status", "addresses")[0], "address");
      for (const pod of pods) {
        const version = textAt(pod, "metadata", "resourceVersion");
        if (textAt(pod, "spec", "nodeName") !== node.metadata.name) continue;
        if (handled.get(uidOf(pod)) === version || isReal?.(pod)) continue;
        if (isDeleted(pod)) {
          work.push(end(client, pod));
        } else if (waiting.includes(pod)) {
          if (!isReady(pod)) continue;
          const status = { conditions: podConditions(pod, false, now) };
          work.push(client.patch(referenceTo(pod), { status }, "status"));
        } else if (pullError(objectAt(pod, "spec")) !== undefined) {
          work.push(failPull(client, pod, now));
          continue;
        } else if (phaseOf(pod) === "Pending") {
          const isOnHost = (pod["spec"] as { hostNetwork?: boolean }).hostNetwork === true;
          const address = isOnHost ? nodeAddress : addresses.next().value;
          if (address === undefined) continue;
          const status = startedStatus(pod, nodeAddress, address, now);
          work.push(client.patch(referenceTo(pod), { status }, "status"));
        } else if (phaseOf(pod) === "Running" && !isReady(pod)) {
          // The control plane marks the pods of an unreachable node as not ready.
          const status = { conditions: podConditions(pod, true, now) };
          work.push(client.patch(referenceTo(pod), { status }, "status"));
        } else continue;
        handled.set(uidOf(pod), version);
      }
    }
    const present = new Set(pods.map(uidOf));
    for (const uid of handled.keys()) if (!present.has(uid)) handled.delete(uid);
    await Promise.all(work);
  };
  return { name: "kubelets (simulated)", reconcile };
}
