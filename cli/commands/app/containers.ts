import { containersOf, containerStatuses } from "../../../components/shared/kubernetes/imagePulls";
import type { Container, ContainerStatus, Pod } from "../../../base/kubernetes/kinds/builtIn";
import { formatValue } from "../../../config/problems/problem";
import { UsageError } from "../../base/command/exitCodes";

/** A container of one pod. */
export interface PodContainer {
  readonly pod: Pod;
  readonly name: string;
  /** Undefined before the pod has a node. */
  readonly status: ContainerStatus | undefined;
}

/** In the order of their start. */
export function containersIn(pod: Pod): readonly PodContainer[] {
  const statuses: readonly ContainerStatus[] = containerStatuses(pod);
  const containers: readonly Container[] = containersOf(pod.spec);
  return containers.map(({ name = "" }) => ({
    pod,
    name,
    status: statuses.find((status) => status.name === name),
  }));
}

/** @throws UsageError if none has the name */
export function containersNamed(
  all: readonly PodContainer[],
  name: string,
): readonly PodContainer[] {
  const found = all.filter((container) => container.name === name);
  if (found.length > 0 || all.length === 0) return found;
  const names = [...new Set(all.map((container) => container.name))].join(", ");
  throw new UsageError(
    `--container: expected a container or a setup step, got ${formatValue(name)}`,
    `choose from ${names}`,
  );
}

/** Why a container does not run, as the kubelet or the scheduler reports it. Empty if neither does. */
export function containerObstacle({ pod, status }: PodContainer): string {
  const waiting = status?.state?.waiting;
  const unscheduled = pod.status?.conditions?.find(
    (condition) => condition.type === "PodScheduled" && condition.status === "False",
  );
  const reason = [waiting?.reason, unscheduled?.reason].find(Boolean);
  const message = [waiting?.message, unscheduled?.message].find(Boolean);
  return [reason, message].filter(Boolean).join(": ");
}
