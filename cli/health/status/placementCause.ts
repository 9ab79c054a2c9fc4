import { isReady } from "../../../components/shared/kubernetes/readiness";
import { allNodes } from "../../../config/model/nodes/allNodes";
import type { Node, PersistentVolumeClaim, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { deviceDomain, gpuLabelKey } from "../../../config/model/nodes/labels";
import { datastoreOfClass } from "../../../platform/settings/claims";
import { hasVendor } from "../../../config/model/nodes/topology";
import {
  claimNamesOf,
  conditionOf,
  findNamed,
  hasCondition,
  isActive,
  isCordoned,
  nameOf,
  namespaceOf,
  nodeNameOf,
  phaseOf,
  requestedSize,
} from "../../stack/cluster/objects";
import { mayRunOn, requestOf } from "../pods/podFit";
import { lostGpuProblem } from "./components/gpu";
import { lastWarning, recreate, type StatusContext, survivorRunbook, up } from "./context";
import type { Problem } from "./report";
import { roomOnNode } from "./room";
import type { Snapshot } from "./snapshot";

/* Why a pod has no node that works. */

/** A problem before its state is known. */
export type Cause = Omit<Problem, "state">;

export const describePod = (pod: Pod): string =>
  `kubectl -n ${namespaceOf(pod)} describe pod ${nameOf(pod)}`;

export const isOnLostNode = ({ lists }: Snapshot, pod: Pod): boolean =>
  nodeNameOf(pod) !== "" &&
  !lists.nodes.some(
    (node) => nameOf(node) === nodeNameOf(pod) && !hasCondition(node, "Ready", "Unknown"),
  );

const claimsOf = (cluster: Snapshot, pod: Pod): readonly PersistentVolumeClaim[] =>
  cluster
    .in(namespaceOf(pod), "claims")
    .filter((claim) => claimNamesOf(pod).includes(nameOf(claim)));

/** Whether a pod has a volume that only one node can use. */
const hasDisk = (cluster: Snapshot, pod: Pod): boolean =>
  claimsOf(cluster, pod).some(
    (claim) =>
      phaseOf(claim) === "Bound" && claim.spec?.accessModes?.some((mode) => mode.includes("Once")),
  );

export const outOfService = "node.kubernetes.io/out-of-service";

export function lostNodeCause(
  { cluster, hasOpenRestore }: StatusContext,
  pod: Pod,
  nodes: readonly string[],
): Cause {
  const [names, verb] = [nodes.join(", "), nodes.length > 1 ? "do" : "does"];
  const [first = ""] = nodes;
  const canMove = hasDisk(cluster, pod) && candidatesOf(cluster, pod).some(isReady);
  // Only the owner knows that the node no longer writes to the disk.
  const move = canMove
    ? `. Or make sure that it is off, then: kubectl taint node ${first} ${outOfService}=nodeshutdown:NoExecute (docs/runbooks/nodes.md#move-its-volumes)`
    : "";
  const ifLost = hasOpenRestore ? survivorRunbook : `hybrid replace-node ${first}`;
  const advice: Pick<Cause, "next" | "hasRunbook"> = {
    next: `bring ${nodes.join(" or ")} back${move}. If it is lost for good: ${ifLost}`,
    ...((canMove || hasOpenRestore) && { hasRunbook: true }),
  };
  return hasDisk(cluster, pod)
    ? { kind: "volume", cause: `its volume is on ${names}, which ${verb} not respond`, ...advice }
    : { kind: "node", cause: `it needs ${names}, which ${verb} not respond`, ...advice };
}

/** The taints that Kubernetes and Cilium add for the condition of a node. */
const conditionTaint = /^node\.(kubernetes|cilium)\.io\//;

function withOwnTaints(node: Node): Node {
  const taints = (node.spec?.taints ?? []).filter(({ key }) => !conditionTaint.test(key ?? ""));
  return { ...node, spec: { taints } };
}

/** The nodes on which a pod could run if all of them worked and had room. */
function candidatesOf(cluster: Snapshot, pod: Pod): readonly Node[] {
  const running = cluster.in(namespaceOf(pod), "pods").filter(isActive);
  const bound = claimsOf(cluster, pod).map((claim) => claim.spec?.volumeName ?? "");
  const volumes = cluster.lists.volumes.filter((volume) => bound.includes(nameOf(volume)));
  return cluster.lists.nodes.filter((node) => {
    const neighbors = running.filter(
      (neighbor) => isReady(node) && nodeNameOf(neighbor) === nameOf(node),
    );
    return mayRunOn(pod, withOwnTaints(node), neighbors, volumes);
  });
}

/** Whether a pod without a node needs one that does not work, or that has left the cluster with its volume. */
export function needsLostNode(cluster: Snapshot, pod: Pod): boolean {
  const candidates = candidatesOf(cluster, pod);
  return candidates.length === 0 ? hasDisk(cluster, pod) : !candidates.some(isReady);
}

function claimCause(context: StatusContext, pod: Pod): Cause | undefined {
  const claims = claimsOf(context.cluster, pod);
  const absent = claimNamesOf(pod).find((name) => findNamed(claims, name) === undefined);
  if (absent !== undefined) {
    const restore = `hybrid app restore ${context.entry?.app.name ?? ""}`;
    const next = context.entry
      ? `${recreate(context)}, which creates an empty one. If it had data, then: ${restore}`
      : describePod(pod);
    return { kind: "volume", cause: `its volume claim ${absent} does not exist`, next };
  }
  const existing = context.cluster.in(namespaceOf(pod), "claims").map(nameOf);
  const lacksEphemeral = (pod.spec?.volumes ?? []).some(
    ({ name = "", ephemeral }) => ephemeral && !existing.includes(`${nameOf(pod)}-${name}`),
  );
  const ofEphemeral = lastWarning(context.cluster, pod, ["FailedBinding"]);
  if (lacksEphemeral && ofEphemeral !== undefined) {
    const cause = "the claim of its ephemeral volume cannot be created";
    return { kind: "volume", cause, detail: ofEphemeral.message, next: describePod(pod) };
  }
  for (const claim of claims) {
    if (phaseOf(claim) === "Bound") continue;
    const warning = lastWarning(context.cluster, claim);
    if (warning === undefined) continue;
    return {
      kind: "volume",
      cause: `its volume ${nameOf(claim)} cannot be created or found`,
      detail: warning.message ?? "",
      next: `kubectl -n ${namespaceOf(claim)} describe pvc ${nameOf(claim)}`,
    };
  }
  return undefined;
}

/** @param message of the scheduler, or of the runtime for a device that was unplugged afterwards */
export function deviceCause(
  { settings }: Pick<StatusContext, "settings">,
  nodeName: string,
  message: string,
): Cause | undefined {
  const says = (name: string, path: string): boolean =>
    message.includes(`Insufficient ${deviceDomain}/${name}`) || message.includes(`stat ${path}`);
  const isStick = says("usb", "/dev/serial/");
  if (!isStick && !says("graphics", "/dev/dri/")) return undefined;
  const node = allNodes(settings).find(({ name }) => name === nodeName);
  const list = `talosctl -n ${node?.site === "home" ? node.address : "<node>"} ls /dev/serial/by-id`;
  return {
    kind: "device",
    cause: `its ${isStick ? "USB stick" : "graphics device"} is missing on ${nodeName}`,
    next: isStick
      ? `plug it in, and compare 'usb' with: ${list}`
      : "after a new extension: hybrid upgrade. Otherwise: docs/features/devices.md#a-device-is-missing",
  };
}

/** The scheduler compares the whole size of a claim with the free space, also on a thin datastore. */
function datastoreCause({ cluster, settings, stack }: StatusContext, pod: Pod): Cause {
  const needs = claimsOf(cluster, pod)
    .filter((claim) => phaseOf(claim) !== "Bound")
    .map((claim) => {
      const name = claim.spec?.storageClassName ?? "";
      const datastore = hasVendor(settings, "proxmox") ? datastoreOfClass(settings, name) : name;
      return `${requestedSize(claim)} free on ${datastore ?? name}`;
    });
  return {
    kind: "room",
    cause: `no room: its new volume needs ${needs.join(", ")}`,
    next: `make room there (docs/applications/apps.md#a-volume-gets-no-disk). For the free space: hybrid doctor --only space --stack ${stack}`,
  };
}

function roomCause(context: StatusContext, pod: Pod, detail: string): Cause | undefined {
  const { entry } = context;
  const lower = (key: string): string =>
    `${entry ? `lower ${key} of hybrid:${entry.path}, ` : ""}stop another application, or give a node more; then ${up(context)}`;
  if (detail.includes("Insufficient memory")) {
    const mebibytes = Math.round(requestOf(pod, "memory") / 2 ** 20);
    const cause = `no room: no node has ${mebibytes} MiB of memory left for it`;
    return { kind: "room", cause, next: lower("memoryMiB") };
  }
  if (detail.includes("Insufficient cpu")) {
    const cause = `no room: no node has ${Number(requestOf(pod, "cpu").toFixed(3))} cores left for it`;
    return { kind: "room", cause, next: lower("cpuCores") };
  }
  if (detail.includes("enough free storage")) return datastoreCause(context, pod);
  if (!/Insufficient |Too many pods|max volume count|pressure/.test(detail)) return undefined;
  const next = `stop another application, or add a node; then ${up(context)}`;
  return { kind: "room", cause: "no room: no node has enough left for it", detail, next };
}

/** The end of the scheduler's message, about what else it has tried. */
const furtherAttempts = /\.? (no new claims|preemption:).*/s;

export const schedulerMessage = (pod: Pod): string =>
  conditionOf(pod, "PodScheduled")?.message?.replace(furtherAttempts, "") ?? "";

/** @returns undefined while the scheduler has not refused the pod, and its claims have no fault */
export function unscheduledCause(context: StatusContext, pod: Pod): Cause | undefined {
  const { cluster } = context;
  const ofClaim = claimCause(context, pod);
  const scheduled = conditionOf(pod, "PodScheduled");
  if (ofClaim !== undefined || scheduled?.reason !== "Unschedulable") return ofClaim;
  const detail = schedulerMessage(pod);
  const candidates = candidatesOf(cluster, pod);
  const working = candidates.filter(isReady);
  if (candidates.length > 0 && working.length === 0)
    return lostNodeCause(context, pod, candidates.map(nameOf));
  if (working.length > 0 && working.every(isCordoned)) {
    const names = working.map(nameOf).join(" ");
    const cause = `each node that it can use is cordoned: ${names}`;
    return { kind: "node", cause, next: `after the maintenance: kubectl uncordon ${names}` };
  }
  const [full] = working.map(nameOf);
  if (full !== undefined && working.every((node) => hasCondition(node, "DiskPressure")))
    return {
      kind: "room",
      cause: `no room: the disk of ${full} is full`,
      next: roomOnNode(context, full),
    };
  if (candidates.length === 0 && /volume node affinity|PersistentVolume's node/.test(detail)) {
    return {
      kind: "volume",
      cause: "its volume is on a node that has left the cluster, or that it may not use",
      next: "restore its data into a new volume: docs/runbooks/nodes.md#replace-a-node",
      hasRunbook: true,
    };
  }
  if (detail.includes("unbound immediate")) {
    const cause = "its volume has not been created";
    return { kind: "volume", cause, detail, next: `kubectl -n ${namespaceOf(pod)} describe pvc` };
  }
  const noMatch: Cause = { kind: "node", cause: "it matches no node", next: describePod(pod) };
  if (full === undefined) return noMatch;
  const ofGpu = detail.includes(`Insufficient ${gpuLabelKey}`)
    ? lostGpuProblem(context, full)
    : undefined;
  return ofGpu ?? deviceCause(context, full, detail) ?? roomCause(context, pod, detail) ?? noMatch;
}

/** The most telling of several causes. */
export const firstCause = (causes: readonly Cause[]): Cause | undefined =>
  causes.find(({ kind }) => kind !== "starting") ?? causes[0];
