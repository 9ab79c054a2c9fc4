import { containerStatuses } from "../../../../components/shared/kubernetes/imagePulls";
import type { ContainerStatus, Pod } from "../../../../base/kubernetes/kinds/builtIn";
import {
  claimNamesOf,
  isActive,
  nameOf,
  namespaceOf,
  nodeNameOf,
} from "../../../stack/cluster/objects";
import type { StatusContext } from "../context";
import { isFull } from "../disks";
import { type Cause, isOnLostNode, needsLostNode } from "../placementCause";
import { podCause } from "../podCause";
import type { Problem } from "../report";
import { roomOnLocalPath } from "../room";
import { servingPods, type Workload } from "../workloads";

/* What Galera and Vault share: each pod has a copy of the data, and a majority must work. */

export interface Member {
  readonly pod: Pod;
  readonly name: string;
  /** Empty while it has none. */
  readonly node: string;
  readonly isServing: boolean;
  /** Its node or its volume cannot be reached. */
  readonly isLost: boolean;
  /** The status of the server's container. */
  readonly server: ContainerStatus | undefined;
  /** Undefined if the server does not run. */
  readonly runningSeconds: number | undefined;
  /** Why the server is not ready, as for any application. */
  readonly cause: Cause | undefined;
}

export function membersOf(
  context: StatusContext,
  workload: Workload,
  container: string,
): readonly Member[] {
  const { cluster } = context;
  const serving = servingPods(cluster, workload);
  return workload.pods
    .filter((pod) => isActive(pod) || isOnLostNode(cluster, pod))
    .map((pod) => {
      const node = nodeNameOf(pod);
      const server = containerStatuses(pod).find(({ name }) => name === container);
      const startedAt = server?.state?.running?.startedAt;
      const cause = podCause(context, pod, container);
      const findsNoNode = node === "" && ["node", "volume"].includes(cause?.kind ?? "");
      return {
        pod,
        name: nameOf(pod),
        node,
        isServing: serving.includes(pod),
        isLost: isOnLostNode(cluster, pod) || (findsNoNode && needsLostNode(cluster, pod)),
        server,
        runningSeconds: startedAt ? cluster.secondsSince(startedAt, node) : undefined,
        cause,
      };
    });
}

/** Whether the cause is one that a server also has while it waits for the others, or for its key. */
export const mayBeWaiting = ({ cause }: Member): boolean =>
  ["starting", "unready", "crash"].includes(cause?.kind ?? "");

/** The server runs, and has no fault of its own that the kubelet knows. */
export const onlyWaits = (member: Member): boolean =>
  !member.isLost && member.runningSeconds !== undefined && mayBeWaiting(member);

export const namesOf = (members: readonly Member[]): string =>
  members.map(({ name }) => name).join(" and ");

/** Such as `bring home-0 back`. */
export const bringBack = (lost: readonly Member[]): string =>
  `bring ${lost.map(({ name, node }) => node || `the node of ${name}`).join(" or ")} back`;

/** A server can stay ready on a full disk. */
export function fullDiskCause(context: StatusContext, member: Member): Cause | undefined {
  const { pod, name, node } = member;
  const namespace = namespaceOf(pod);
  const hasFullDisk = context.cluster.disks.some(
    (disk) => disk.namespace === namespace && claimNamesOf(pod).includes(disk.name) && isFull(disk),
  );
  if (!hasFullDisk) return undefined;
  return { kind: "volume", cause: `the disk of ${name} on ${node} is full`, next: roomOnLocalPath };
}

/** The cause that any application would get, with the name of the member. */
export function generalCause({ name, cause, isLost }: Member): Cause | undefined {
  if (cause === undefined) return undefined;
  if (!isLost) return { ...cause, cause: `${name}: ${cause.cause}` };
  const runbook = cause.hasRunbook ? "" : " (docs/runbooks/nodes.md#a-node-or-a-site-is-lost)";
  return { ...cause, cause: `${name} is lost: ${cause.cause}`, next: `${cause.next}${runbook}` };
}

/** A member's fault stops the service only if no member serves. */
export function asProblem(
  { namespace }: Workload,
  cause: Cause,
  isServed: boolean,
  impact: string,
): Problem {
  if (cause.kind === "starting") return { ...cause, namespace, state: "starting" };
  return { ...cause, namespace, impact, state: isServed ? "degraded" : "down" };
}
