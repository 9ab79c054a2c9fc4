import { isReady } from "../../../components/shared/kubernetes/readiness";
import type { Pod } from "../../../base/kubernetes/kinds/builtIn";
import {
  claimNamesOf,
  conditionOf,
  createdAt,
  hasCondition,
  isActive,
  isDeleted,
  namespaceOf,
  nodeNameOf,
} from "../../stack/cluster/objects";
import { containersCause } from "./containerCause";
import { lastWarning, type StatusContext } from "./context";
import { emptyShareCause } from "./emptyShare";
import { missingDiskCause } from "./missingDisk";
import {
  type Cause,
  describePod,
  isOnLostNode,
  lostNodeCause,
  schedulerMessage,
  unscheduledCause,
} from "./placementCause";
import { secretCause } from "./secretCause";
import { settlingSeconds, startingCause } from "./starting";

/* Why a pod does not serve: its node, its volumes, or else its containers. */

/** An image is downloaded within this time. */
const downloadSeconds = 600;

/** A pod on a lost node that keeps a volume from being attached for this pod. */
function lostHolderOf({ cluster }: StatusContext, pod: Pod): Pod | undefined {
  if (lastWarning(cluster, pod, ["FailedAttachVolume"]) === undefined) return undefined;
  const claims = claimNamesOf(pod);
  return cluster
    .in(namespaceOf(pod), "pods")
    .filter((holder) => claimNamesOf(holder).some((name) => claims.includes(name)))
    .find((holder) => isOnLostNode(cluster, holder));
}

const preparationFaults = ["FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox"];

/** Of a pod on a working node whose containers have not started. Only events show the reason. */
function preparationCause(context: StatusContext, pod: Pod): Cause {
  const { cluster } = context;
  // Once a pod has its sandbox and its volumes, the warnings about them are outdated.
  const isPrepared = hasCondition(pod, "PodReadyToStartContainers");
  const warning = isPrepared ? undefined : lastWarning(cluster, pod, preparationFaults);
  const detail = warning?.message ?? "";
  const holder = isPrepared ? undefined : lostHolderOf(context, pod);
  if (holder) return { ...lostNodeCause(context, holder, [nodeNameOf(holder)]), detail };

  const age = cluster.secondsSince(conditionOf(pod, "PodScheduled")?.lastTransitionTime);
  const patience = detail === "" ? downloadSeconds : settlingSeconds;
  if (age < patience) return startingCause("its pod starts", detail);

  const ofSecret = secretCause(context, pod, detail);
  if (ofSecret !== undefined) return ofSecret;
  if (detail === "" || warning?.reason === "FailedCreatePodSandBox")
    return { kind: "unready", cause: "its pod does not start", detail, next: describePod(pod) };
  if (warning?.reason === "FailedAttachVolume") {
    const next = `hybrid doctor --only attachments --stack ${context.stack}`;
    return { kind: "volume", cause: "a volume cannot be attached", detail, next };
  }
  return { kind: "volume", cause: "a volume cannot be mounted", detail, next: describePod(pod) };
}

/** The scheduler's words for a missing device, such as `nvidia.com/gpu`. */
const lacksDevice = /Insufficient \S+\//;

/** How long the scheduler's refusal of a new pod can be a part of a normal start. */
function patienceSeconds(
  { cluster }: StatusContext,
  pod: Pod,
  { kind, detail = "" }: Cause,
): number {
  // A node offers its GPU once the driver is loaded.
  if (lacksDevice.test(detail)) return downloadSeconds;
  // The pod that it replaces may still hold its place.
  const mayMakeRoom = cluster
    .in(namespaceOf(pod), "pods")
    .some((neighbor) => isDeleted(neighbor) && !isOnLostNode(cluster, neighbor));
  const isNewVolume = kind === "volume" && detail !== "";
  return mayMakeRoom || isNewVolume || kind === "device" ? settlingSeconds : 0;
}

function pendingCause(context: StatusContext, pod: Pod): Cause {
  const cause = unscheduledCause(context, pod);
  const age = context.cluster.secondsSince(createdAt(pod));
  const patience = cause === undefined ? downloadSeconds : patienceSeconds(context, pod, cause);
  if (patience > 0 && age < patience)
    return startingCause("its pod waits for a node", cause?.detail ?? schedulerMessage(pod));
  const unexplained: Cause = {
    kind: "node",
    cause: "its pod gets no node",
    next: describePod(pod),
  };
  return { detail: schedulerMessage(pod), ...(cause ?? unexplained) };
}

/**
 * Why a pod does not serve; undefined if it does, or ends as it should.
 *
 * @param main the container whose cause comes before those of the others
 */
export function podCause(context: StatusContext, pod: Pod, main?: string): Cause | undefined {
  const { cluster } = context;
  if (isOnLostNode(cluster, pod)) return lostNodeCause(context, pod, [nodeNameOf(pod)]);
  const ofDisk = missingDiskCause(context, pod);
  if (ofDisk || isReady(pod) || !isActive(pod)) return ofDisk;
  if (nodeNameOf(pod) === "") return pendingCause(context, pod);
  return (
    emptyShareCause(context, pod) ??
    containersCause(context, pod, main) ??
    preparationCause(context, pod)
  );
}
