import { containersOf, containerStatuses } from "../../../components/shared/kubernetes/imagePulls";
import type {
  Container,
  ContainerStatus,
  ContainerTermination,
  Pod,
} from "../../../base/kubernetes/kinds/builtIn";
import { defaults } from "../../../platform/apps/model/app";
import { savedNameIn } from "../../../config/model/storage/sharedVolume";
import { ageText } from "../../base/terminal/amounts";
import {
  claimNamesOf,
  conditionOf,
  findNamed,
  nameOf,
  namespaceOf,
  nodeNameOf,
} from "../../stack/cluster/objects";
import { hasUnknownSecrets, isOrdinaryWait } from "../pods/podReport";
import {
  afterRestore,
  entryOr,
  isAbout,
  lastWarningText,
  type StatusContext,
  timeOf,
} from "./context";
import { type DiskUse, isFull } from "./disks";
import { imageCause } from "./imageCause";
import { type Cause, describePod, deviceCause, firstCause } from "./placementCause";
import { roomInVolume } from "./room";
import { secretCause } from "./secretCause";
import { settlingSeconds, startingCause } from "./starting";

/* Why a container is not ready, or has restarted. */

/** A ready container is reported for this time after it ran out of memory. */
const recentSeconds = 600;
/** Kubernetes sets no limit for a step, such as a download. */
const stepSeconds = 7_200;

export const manyRestarts = 5;
/** A ready container with this many restarts is reported during its first `settlingSeconds`. */
const repeatedRestarts = 3;

export const restartsOf = (pod: Pod): number =>
  Math.max(0, ...containerStatuses(pod).map(({ restartCount }) => restartCount ?? 0));

/** A container of a pod, with its status and its spec. */
interface PodContainer {
  readonly pod: Pod;
  readonly name: string;
  readonly status: ContainerStatus;
  readonly spec: Container | undefined;
}

const containersIn = (pod: Pod): readonly PodContainer[] =>
  containerStatuses(pod).map((status) => ({
    pod,
    name: status.name ?? "",
    status,
    spec: containersOf(pod.spec).find(({ name }) => name === status.name),
  }));

/** How long a container has been running; undefined if it does not run. */
function runningSeconds(
  { cluster }: StatusContext,
  { pod, status }: PodContainer,
): number | undefined {
  const startedAt = status.state?.running?.startedAt;
  return startedAt ? cluster.secondsSince(startedAt, nodeNameOf(pod)) : undefined;
}

const isMain = ({ appName }: StatusContext, { name }: PodContainer): boolean => name === appName;

const subjectOf = (context: StatusContext, container: PodContainer): string =>
  isMain(context, container) ? "it" : `container ${container.name}`;

const correctOr = (context: StatusContext, fallback: string): string =>
  context.entry ? `correct ${entryOr(context, "")}` : fallback;

function logCommandOf(context: StatusContext, container: PodContainer, previous: boolean): string {
  const { pod, name } = container;
  if (!context.appName) {
    const kubectl = `kubectl -n ${namespaceOf(pod)} logs ${nameOf(pod)} -c ${name}`;
    return previous ? `${kubectl} --previous` : kubectl;
  }
  const logs = `hybrid app logs ${context.appName}`;
  return isMain(context, container) ? logs : `${logs} -c ${name}`;
}

/** The log of a container, and the command that prints it. */
function logOf(
  context: StatusContext,
  container: PodContainer,
  previous: boolean,
): Pick<Cause, "log" | "next" | "entry"> & { readonly logCommand: string } {
  const { pod, name } = container;
  const next = logCommandOf(context, container, previous);
  return {
    next,
    logCommand: next,
    ...(context.entry && { entry: entryOr(afterRestore(context), "") }),
    ...(!hasUnknownSecrets(pod) && { log: { pod: nameOf(pod), container: name, previous } }),
  };
}

/** Of an image that the kubelet refuses under `runAsNonRoot`. */
function rootUserCause(context: StatusContext, image: string, detail: string): Cause {
  const fault = detail.includes("non-numeric") ? "names its user, and gives no id" : "runs as root";
  const next = context.entry
    ? `set 'user: 1000', or if it must start as root 'podSecurity: baseline', in ${entryOr(context, "")}`
    : "set runAsUser in its manifest";
  return { kind: "refused", cause: `the image ${image} ${fault}`, detail, next };
}

/** Of a container that the kubelet cannot create. */
function waitingCause(context: StatusContext, container: PodContainer): Cause | undefined {
  const { pod, status, spec } = container;
  const waiting = status.state?.waiting;
  if (!waiting?.reason || isOrdinaryWait(waiting.reason)) return undefined;
  const image = spec?.image ?? "";
  const detail = waiting.message ?? "";
  if (waiting.reason.includes("Image")) return imageCause(context, image, detail, nodeNameOf(pod));
  if (detail.includes("runAsNonRoot")) return rootUserCause(context, image, detail);
  const cause = `${subjectOf(context, container)} cannot be started`;
  const next = correctOr(context, describePod(pod));
  const known = secretCause(context, pod, detail) ?? deviceCause(context, nodeNameOf(pod), detail);
  return known ?? { kind: "refused", cause, detail, next };
}

function memoryCause(context: StatusContext, container: PodContainer): Cause {
  const limit = container.spec?.resources?.limits?.["memory"];
  const atLimit = limit ? ` at its limit of ${limit}` : "";
  const cause = `out of memory: ${subjectOf(context, container)} was killed${atLimit}`;
  const key = isMain(context, container) ? "memoryLimitMiB" : `the memory of ${container.name}`;
  const next = context.entry
    ? `raise ${key} in ${entryOr(context, "")}`
    : `raise its memory limit (docs/operate/everyday.md#an-application-is-down). To see the pod: ${describePod(container.pod)}`;
  return { kind: "memory", cause, next };
}

/** The event of an HTTP or TCP probe at a port on which nothing listens. */
const refusedProbe =
  /probe failed: (?:Get "\S+": )?dial tcp \S+:(\d+): connect: connection refused/;

/** @param detail the event of its probe */
function probeCause(
  context: StatusContext,
  container: PodContainer,
  cause: string,
  detail: string,
  previous: boolean,
): Cause {
  const log = logOf(context, container, previous);
  // The event of a failed probe quotes its output.
  const failed: Cause = { kind: "unready", cause, ...(log.log && { detail }), ...log };
  const port = refusedProbe.exec(detail)?.[1];
  if (port === undefined) return failed;

  const notListening = {
    ...failed,
    cause: `${subjectOf(context, container)} does not listen on port ${port}`,
  };
  if (!context.entry || !isMain(context, container)) return notListening;
  const next = `set 'port' to the one on which it listens at 0.0.0.0, or raise 'startSeconds', in ${entryOr(context, "")}`;
  return { ...notListening, next };
}

function mountsDisk(pod: Pod, { share, namespace, name }: DiskUse): boolean {
  const claims = claimNamesOf(pod);
  if (share) return claims.map(savedNameIn).includes(name);
  return namespace === namespaceOf(pod) && claims.includes(name);
}

function withFullVolume(context: StatusContext, pod: Pod, cause: Cause): Cause {
  const full = context.cluster.disks.find((disk) => mountsDisk(pod, disk) && isFull(disk));
  if (full === undefined) return cause;
  const title = full.share ? `share ${full.share}` : `volume ${full.name}`;
  const text = `${cause.cause}, and its ${title} is full`;
  return { ...cause, kind: "volume", cause: text, next: roomInVolume(context, full) };
}

/** Talos stops containers in order before a reboot, and a power cut leaves the reason `Unknown`. */
function hasEndedWithNode(
  { cluster }: StatusContext,
  { pod, status }: PodContainer,
  end: ContainerTermination,
): boolean {
  if (end.reason?.includes("Unknown")) return true;
  const node = findNamed(cluster.lists.nodes, nodeNameOf(pod));
  const readySince = conditionOf(node, "Ready")?.lastTransitionTime ?? "";
  const isBeforeBoot = Date.parse(end.finishedAt ?? "") <= Date.parse(readySince);
  const keepsFailing = status.state?.waiting?.reason === "CrashLoopBackOff";
  return isBeforeBoot && !keepsFailing;
}

/** The message of the last failed probe of a pod; empty without one. */
const probeMessage = ({ cluster }: StatusContext, pod: Pod): string =>
  lastWarningText(cluster, pod, ["Unhealthy"]);

/** Of a program that ends in order, by SIGKILL, or by SIGTERM. */
const exitCodesOfKill = [0, 137, 143];
/** The events of the probes after whose failure the kubelet kills a container. */
const killingProbe = /^(Startup|Liveness) probe/;

function wasKilledByProbe(
  context: StatusContext,
  { pod, name }: PodContainer,
  end: ContainerTermination,
): boolean {
  // A program can answer the kubelet's signal with any exit code.
  const hasKillEvent = context.cluster
    .in(namespaceOf(pod), "kills")
    .filter((event) => isAbout(event, pod) && timeOf(event) >= (end.startedAt ?? ""))
    .some((event) => event.message?.startsWith(`Container ${name} failed `));
  if (hasKillEvent) return true;
  return (
    exitCodesOfKill.includes(end.exitCode ?? 0) && killingProbe.test(probeMessage(context, pod))
  );
}

/** Of a container that has ended, or that has restarted since. */
function endCause(context: StatusContext, container: PodContainer): Cause | undefined {
  const { pod, status } = container;
  const end = status.state?.terminated ?? status.lastState?.terminated;
  if (!end || hasEndedWithNode(context, container, end)) return undefined;

  const subject = subjectOf(context, container);
  const isPrevious = !status.state?.terminated;
  const log = logOf(context, container, isPrevious);
  const { logCommand } = log;
  if (end.reason === "OOMKilled") return { ...memoryCause(context, container), logCommand };
  if (end.reason === "StartError") {
    const cause = `${subject} cannot run its command`;
    const next = correctOr(context, log.next);
    return { kind: "crash", cause, detail: end.message, logCommand, next };
  }
  if (wasKilledByProbe(context, container, end)) {
    const cause = `${subject} fails its health check, and is restarted`;
    return probeCause(context, container, cause, probeMessage(context, pod), isPrevious);
  }
  const how = end.exitCode
    ? `crashes with exit code ${end.exitCode}`
    : "ends instead of running on";
  return { kind: "crash", cause: `${subject} ${how}`, ...log };
}

/** An init container that must end. One with a `restartPolicy` is a sidecar. */
function isStep({ pod, name, spec }: PodContainer): boolean {
  const isInitContainer = (pod.spec?.initContainers ?? []).some((init) => init.name === name);
  return isInitContainer && !spec?.restartPolicy;
}

/** How long the startup probe of a container may fail. 0 once it has passed. */
function startupProbeSeconds({ status, spec }: PodContainer): number {
  const probe = spec?.startupProbe;
  if (status.started || !probe) return 0;
  return (probe.failureThreshold ?? 0) * (probe.periodSeconds ?? 0);
}

/** How long a container may run before it is ready. */
const allowedSeconds = ({ entry }: StatusContext, container: PodContainer): number =>
  Math.max(
    entry?.app.startSeconds ?? defaults.startSeconds,
    isStep(container) ? stepSeconds : 0,
    startupProbeSeconds(container),
  );

/** Of a container that runs, and is not ready. */
function runningCause(context: StatusContext, container: PodContainer): Cause | undefined {
  const age = runningSeconds(context, container);
  if (age === undefined) return undefined;
  const log = logOf(context, container, false);
  const subject = subjectOf(context, container);
  const probe = probeMessage(context, container.pod);
  if (age < allowedSeconds(context, container)) {
    const cause = `${subject} runs, and ${isStep(container) ? "has not finished" : "is not ready"} yet`;
    return { ...startingCause(cause, log.log && probe), next: `wait, or: ${log.next}` };
  }
  if (isStep(container)) {
    const cause = `${subject} has started ${ageText(age)}, and does not finish`;
    return { kind: "unready", cause, ...log };
  }
  const cause = `${subject} runs, but fails its health check`;
  return probeCause(context, container, cause, probe, false);
}

function containerCause(context: StatusContext, container: PodContainer): Cause | undefined {
  if (container.status.ready) return undefined;
  const isEndLongAgo = (runningSeconds(context, container) ?? 0) > recentSeconds;
  const ofEnd = isEndLongAgo ? undefined : endCause(context, container);
  const cause = waitingCause(context, container) ?? ofEnd ?? runningCause(context, container);
  const mayLackSpace = cause?.kind === "crash" || cause?.kind === "unready";
  return mayLackSpace ? withFullVolume(context, container.pod, cause) : cause;
}

/** Why the containers of a pod are not ready; undefined if none has started. @param main its cause comes first */
export function containersCause(
  context: StatusContext,
  pod: Pod,
  main?: string,
): Cause | undefined {
  const causesOf = (containers: readonly PodContainer[]): readonly Cause[] =>
    containers.flatMap((container) => containerCause(context, container) ?? []);
  const containers = containersIn(pod);
  const [ofMain] = causesOf(containers.filter(({ name }) => name === main));
  return ofMain ?? firstCause(causesOf(containers));
}

function hasRestartedRecently(context: StatusContext, container: PodContainer): boolean {
  const { lastState, restartCount } = container.status;
  const age = runningSeconds(context, container) ?? Infinity;
  if (lastState?.terminated?.reason === "OOMKilled") return age < recentSeconds;
  return age < settlingSeconds && (restartCount ?? 0) >= repeatedRestarts;
}

/** Without a health check, a container that keeps failing is ready between its failures. */
export function recentRestart(context: StatusContext, pod: Pod): Cause | undefined {
  return containersIn(pod)
    .filter((container) => hasRestartedRecently(context, container))
    .flatMap((container) => endCause(context, container) ?? [])[0];
}

/** Why a pod that runs has last restarted, and how many seconds ago. */
export const lastFault = (
  context: StatusContext,
  pod: Pod,
): (Cause & { readonly seconds: number }) | undefined =>
  containersIn(pod)
    .flatMap((container) => {
      const seconds = runningSeconds(context, container);
      if (seconds === undefined) return [];
      const cause = endCause(context, container);
      return cause ? { ...cause, seconds } : [];
    })
    .toSorted((a, b) => a.seconds - b.seconds)[0];
