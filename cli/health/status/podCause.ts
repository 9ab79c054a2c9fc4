import { containersOf, containerStatuses } from "../../../components/kubernetes/imagePulls";
import { isReady } from "../../../components/kubernetes/readiness";
import { defaults } from "../../../config/model/apps/app";
import {
  type Json,
  numberAt,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../config/base/json";
import { savedNameIn } from "../../../config/model/storage/sharedVolume";
import { ageText } from "../../base/terminal/amounts";
import {
  claimNamesOf,
  conditionOf,
  createdAt,
  findNamed,
  hasCondition,
  isActive,
  isDeleted,
  nameOf,
  namespaceOf,
  nodeNameOf,
  uidOf,
} from "../../stack/cluster/objects";
import { hasUnknownSecrets, isOrdinaryWait } from "../pods/podReport";
import { entryOr, lastWarning, type StatusContext, timeOf, up } from "./context";
import { isFull } from "./disks";
import { imageCause } from "./imageCause";
import { missingDiskCause } from "./missingDisk";
import {
  type Cause,
  describePod,
  deviceCause,
  firstCause,
  isOnLostNode,
  lostNodeCause,
  schedulerMessage,
  unscheduledCause,
} from "./placementCause";
import { roomInVolume } from "./room";
import { secretCause } from "./secretCause";

/** Volumes are attached and nodes are chosen within this time. */
export const settlingSeconds = 60;
const downloadSeconds = 600;
/** A ready container is reported for this time after it ran out of memory. */
const recentSeconds = 600;
/** Kubernetes sets no limit for a step, such as a download. */
const stepSeconds = 7_200;

export const manyRestarts = 5;

export const restartsOf = (pod: Json): number =>
  Math.max(0, ...containerStatuses(pod).map((one) => numberAt(one, "restartCount")));

/** A container of a pod, with its status and its spec. */
interface Container {
  readonly pod: Json;
  readonly name: string;
  readonly status: Json;
  readonly spec: Json | undefined;
}

const containersIn = (pod: Json): readonly Container[] =>
  containerStatuses(pod).map((status) => ({
    pod,
    name: textAt(status, "name"),
    status,
    spec: containersOf(valueAt(pod, "spec")).find(({ name }) => name === status["name"]),
  }));

/** How long a container has been running; undefined if it does not run. */
function runningSeconds(
  { cluster }: StatusContext,
  { pod, status }: Container,
): number | undefined {
  const startedAt = textAt(status, "state", "running", "startedAt");
  return startedAt === "" ? undefined : cluster.secondsSince(startedAt, nodeNameOf(pod));
}

const isMain = ({ appName }: StatusContext, { name }: Container): boolean => name === appName;

const subjectOf = (context: StatusContext, container: Container): string =>
  isMain(context, container) ? "it" : `container ${container.name}`;

const correctOr = (context: StatusContext, other: string): string =>
  context.entry ? `correct ${entryOr(context, "")}` : other;

export const startingCause = (cause: string, detail?: string): Cause => ({
  kind: "starting",
  cause,
  detail,
  next: "wait, then hybrid status",
});

/** The log of a container, and the command that prints it. */
function logOf(
  context: StatusContext,
  container: Container,
  previous: boolean,
): Pick<Cause, "log" | "next" | "entry"> & { readonly logCommand: string } {
  const { pod, name } = container;
  const next = context.appName
    ? `hybrid app logs ${context.appName}${isMain(context, container) ? "" : ` -c ${name}`}`
    : `kubectl -n ${namespaceOf(pod)} logs ${nameOf(pod)} -c ${name}${previous ? " --previous" : ""}`;
  return {
    next,
    logCommand: next,
    ...(context.entry && { entry: entryOr(context, "") }),
    ...(!hasUnknownSecrets(pod) && { log: { pod: nameOf(pod), container: name, previous } }),
  };
}

function waitingCause(context: StatusContext, container: Container): Cause | undefined {
  const { pod, status, spec } = container;
  const waiting = objectAt(status, "state", "waiting");
  const [reason, detail] = [textAt(waiting, "reason"), textAt(waiting, "message")];
  if (isOrdinaryWait(reason)) return undefined;
  if (reason.includes("Image"))
    return imageCause(context, textAt(spec, "image"), detail, nodeNameOf(pod));
  if (detail.includes("runAsNonRoot")) {
    const fault = detail.includes("non-numeric")
      ? "names its user, and gives no id"
      : "runs as root";
    return {
      kind: "refused",
      cause: `the image ${textAt(spec, "image")} ${fault}`,
      detail,
      next: context.entry
        ? `set 'user: 1000', or if it must start as root 'podSecurity: baseline', in ${entryOr(context, "")}`
        : "set runAsUser in its manifest",
    };
  }
  const cause = `${subjectOf(context, container)} cannot be started`;
  const next = correctOr(context, describePod(pod));
  const known = secretCause(context, pod, detail) ?? deviceCause(context, nodeNameOf(pod), detail);
  return known ?? { kind: "refused", cause, detail, next };
}

function memoryCause(context: StatusContext, container: Container): Cause {
  const limit = textAt(container.spec, "resources", "limits", "memory");
  const { entry } = context;
  const key = isMain(context, container) ? "memoryLimitMiB" : `the memory of ${container.name}`;
  return {
    kind: "memory",
    cause: `out of memory: ${subjectOf(context, container)} was killed${limit && ` at its limit of ${limit}`}`,
    next: entry
      ? `raise ${key} in hybrid:${entry.path}, then ${up(context)}`
      : `raise its memory limit (docs/status.md#causes). To see the pod: ${describePod(container.pod)}`,
  };
}

/** @param detail the event of its probe */
function probeCause(
  context: StatusContext,
  container: Container,
  cause: string,
  detail: string,
  previous: boolean,
): Cause {
  const log = logOf(context, container, previous);
  // The event of a failed probe quotes its output.
  const failed: Cause = { kind: "unready", cause, ...(log.log && { detail }), ...log };
  const [, port] =
    /probe failed: (?:Get "\S+": )?dial tcp \S+:(\d+): connect: connection refused/.exec(detail) ??
    [];
  if (port === undefined) return failed;
  const keys = `set 'port' to the one on which it listens at 0.0.0.0, or raise 'startSeconds', in ${entryOr(context, "")}`;
  return {
    ...failed,
    cause: `${subjectOf(context, container)} does not listen on port ${port}`,
    ...(context.entry && isMain(context, container) && { next: keys }),
  };
}

function withFullVolume(context: StatusContext, pod: Json, cause: Cause): Cause {
  const full = context.cluster.disks.find(
    (one) =>
      (one.share
        ? claimNamesOf(pod).map(savedNameIn).includes(one.name)
        : one.namespace === namespaceOf(pod) && claimNamesOf(pod).includes(one.name)) &&
      isFull(one),
  );
  if (full === undefined) return cause;
  const text = `${cause.cause}, and its ${full.share ? `share ${full.share}` : `volume ${full.name}`} is full`;
  return { ...cause, kind: "volume", cause: text, next: roomInVolume(context, full) };
}

/** Talos stops containers in order before a reboot, and a power cut leaves the reason `Unknown`. */
function hasEndedWithNode(
  { cluster }: StatusContext,
  { pod, status }: Container,
  end: Json,
): boolean {
  const node = findNamed(cluster.lists.nodes, nodeNameOf(pod));
  const readySince = textAt(conditionOf(node, "Ready"), "lastTransitionTime");
  const isBefore = Date.parse(textAt(end, "finishedAt")) <= Date.parse(readySince);
  const keepsFailing = textAt(status, "state", "waiting", "reason") === "CrashLoopBackOff";
  return textAt(end, "reason").includes("Unknown") || (isBefore && !keepsFailing);
}

/** Of a container that has ended, or that has restarted since. */
function endCause(context: StatusContext, container: Container): Cause | undefined {
  const { pod, status } = container;
  const ended = valueAt(status, "state", "terminated");
  const end = ended ?? valueAt(status, "lastState", "terminated");
  const [reason, code] = [textAt(end, "reason"), numberAt(end, "exitCode")];
  if (end === undefined || hasEndedWithNode(context, container, end)) return undefined;
  const subject = subjectOf(context, container);
  const log = logOf(context, container, ended === undefined);
  const { logCommand } = log;
  if (reason === "OOMKilled") return { ...memoryCause(context, container), logCommand };
  if (reason === "StartError") {
    const next = correctOr(context, log.next);
    const detail = textAt(end, "message");
    return { kind: "crash", cause: `${subject} cannot run its command`, detail, logCommand, next };
  }
  const probe = textAt(lastWarning(context.cluster, pod, ["Unhealthy"]), "message");
  // A program can answer the kubelet's signal with any exit code.
  const wasKilled = context.cluster
    .in(namespaceOf(pod), "kills")
    .some(
      (event) =>
        textAt(event, "involvedObject", "uid") === uidOf(pod) &&
        textAt(event, "message").startsWith(`Container ${container.name} failed `) &&
        timeOf(event) >= textAt(end, "startedAt"),
    );
  if (wasKilled || ([0, 137, 143].includes(code) && /^(Startup|Liveness) probe/.test(probe))) {
    const cause = `${subject} fails its health check, and is restarted`;
    return probeCause(context, container, cause, probe, ended === undefined);
  }
  const how = code === 0 ? "ends instead of running on" : `crashes with exit code ${code}`;
  return { kind: "crash", cause: `${subject} ${how}`, ...log };
}

function runningCause(context: StatusContext, container: Container): Cause | undefined {
  const { cluster, entry } = context;
  const { pod, status, spec } = container;
  const age = runningSeconds(context, container);
  if (age === undefined) return undefined;
  const log = logOf(context, container, false);
  const subject = subjectOf(context, container);
  const probed = textAt(lastWarning(cluster, pod, ["Unhealthy"]), "message");
  const isStep =
    textAt(spec, "restartPolicy") === "" &&
    objectsAt(pod, "spec", "initContainers").some(({ name }) => name === container.name);
  const probe = valueAt(status, "started") === true ? {} : objectAt(spec, "startupProbe");
  const allowedSeconds = Math.max(
    entry?.app.startSeconds ?? defaults.startSeconds,
    isStep ? stepSeconds : 0,
    numberAt(probe, "failureThreshold") * numberAt(probe, "periodSeconds"),
  );
  if (age < allowedSeconds) {
    const cause = `${subject} runs, and ${isStep ? "has not finished" : "is not ready"} yet`;
    return { ...startingCause(cause, log.log && probed), next: `wait, or: ${log.next}` };
  }
  if (isStep)
    return {
      kind: "unready",
      cause: `${subject} has started ${ageText(age)}, and does not finish`,
      ...log,
    };
  const cause = `${subject} runs, but fails its health check`;
  return probeCause(context, container, cause, probed, false);
}

function containerCause(context: StatusContext, container: Container): Cause | undefined {
  const { pod, status } = container;
  if (valueAt(status, "ready") === true) return undefined;
  const isLongAgo = (runningSeconds(context, container) ?? 0) > recentSeconds;
  const cause =
    waitingCause(context, container) ??
    (isLongAgo ? undefined : endCause(context, container)) ??
    runningCause(context, container);
  return cause && ["crash", "unready"].includes(cause.kind)
    ? withFullVolume(context, pod, cause)
    : cause;
}

/** Of a pod on a working node whose containers have not started. Only events show the reason. */
function preparationCause(context: StatusContext, pod: Json): Cause {
  const { cluster } = context;
  const reasons = ["FailedMount", "FailedAttachVolume", "FailedCreatePodSandBox"];
  const warning = lastWarning(cluster, pod, reasons);
  const age = cluster.secondsSince(textAt(conditionOf(pod, "PodScheduled"), "lastTransitionTime"));
  const isPrepared = hasCondition(pod, "PodReadyToStartContainers");
  const [detail, next] = [isPrepared ? "" : textAt(warning, "message"), describePod(pod)];
  const holder = cluster
    .in(namespaceOf(pod), "pods")
    .filter((other) => claimNamesOf(other).some((name) => claimNamesOf(pod).includes(name)))
    .find((other) => isOnLostNode(cluster, other));
  if (holder !== undefined && !isPrepared && lastWarning(cluster, pod, ["FailedAttachVolume"]))
    return { ...lostNodeCause(context, holder, [nodeNameOf(holder)]), detail };
  const ofSecret = secretCause(context, pod, detail);
  if (age < (detail === "" ? downloadSeconds : settlingSeconds))
    return startingCause("its pod starts", detail);
  if (ofSecret !== undefined) return ofSecret;
  if (detail !== "" && textAt(warning, "reason") === "FailedAttachVolume") {
    const compare = `hybrid doctor --only attachments --stack ${context.stack}`;
    return { kind: "volume", cause: "a volume cannot be attached", detail, next: compare };
  }
  return detail === "" || textAt(warning, "reason") === "FailedCreatePodSandBox"
    ? { kind: "unready", cause: "its pod does not start", detail, next }
    : { kind: "volume", cause: "a volume cannot be mounted", detail, next };
}

/** Without a health check, a container that keeps failing is ready between its failures. */
export function recentRestart(context: StatusContext, pod: Json): Cause | undefined {
  return containersIn(pod).flatMap((container) => {
    const { status } = container;
    const age = runningSeconds(context, container) ?? Infinity;
    const isOutOfMemory = textAt(status, "lastState", "terminated", "reason") === "OOMKilled";
    const isRecent = isOutOfMemory
      ? age < recentSeconds
      : age < settlingSeconds && numberAt(status, "restartCount") >= 3;
    return (isRecent ? endCause(context, container) : undefined) ?? [];
  })[0];
}

/** Why a pod that runs has last restarted, and how many seconds ago. */
export const lastFault = (
  context: StatusContext,
  pod: Json,
): (Cause & { readonly seconds: number }) | undefined =>
  containersIn(pod)
    .flatMap((container) => {
      const seconds = runningSeconds(context, container);
      if (seconds === undefined) return [];
      const cause = endCause(context, container);
      return cause ? { ...cause, seconds } : [];
    })
    .toSorted((one, other) => one.seconds - other.seconds)[0];

/** How long the scheduler's refusal of a new pod can be a part of a normal start. */
function patienceSeconds(
  { cluster }: StatusContext,
  pod: Json,
  { kind, detail = "" }: Cause,
): number {
  // A node offers its GPU once the driver is loaded.
  if (/Insufficient \S+\//.test(detail)) return downloadSeconds;
  // The pod that it replaces may still hold its place.
  const mayMakeRoom = cluster
    .in(namespaceOf(pod), "pods")
    .some((one) => isDeleted(one) && !isOnLostNode(cluster, one));
  const isNewVolume = kind === "volume" && detail !== "";
  return mayMakeRoom || isNewVolume || kind === "device" ? settlingSeconds : 0;
}

function pendingCause(context: StatusContext, pod: Json): Cause {
  const cause = unscheduledCause(context, pod);
  const age = context.cluster.secondsSince(createdAt(pod));
  const patience = cause === undefined ? downloadSeconds : patienceSeconds(context, pod, cause);
  if (patience > 0 && age < patience)
    return startingCause("its pod waits for a node", cause?.detail ?? schedulerMessage(pod));
  const other: Cause = { kind: "node", cause: "its pod gets no node", next: describePod(pod) };
  return { detail: schedulerMessage(pod), ...(cause ?? other) };
}

/**
 * Why a pod does not serve; undefined if it does, or ends as it should.
 *
 * @param main the container whose cause comes before those of the others
 */
export function podCause(context: StatusContext, pod: Json, main?: string): Cause | undefined {
  const { cluster } = context;
  if (isOnLostNode(cluster, pod)) return lostNodeCause(context, pod, [nodeNameOf(pod)]);
  const ofDisk = missingDiskCause(context, pod);
  if (ofDisk || isReady(pod) || !isActive(pod)) return ofDisk;
  if (nodeNameOf(pod) === "") return pendingCause(context, pod);
  const causesOf = (containers: readonly Container[]): readonly Cause[] =>
    containers.flatMap((container) => containerCause(context, container) ?? []);
  const containers = containersIn(pod);
  const [ofMain] = causesOf(containers.filter(({ name }) => name === main));
  return ofMain ?? firstCause(causesOf(containers)) ?? preparationCause(context, pod);
}
