import { dnsNamespace, galeraName } from "../../../../components/galeraDns/names";
import { majorityOf } from "../../../../config/model/nodes/topology";
import { conditionOf } from "../../../stack/cluster/objects";
import { lastWarning, type StatusContext, timeOf } from "../context";
import type { Cause } from "../placementCause";
import { manyRestarts } from "../containerCause";
import { settlingSeconds, startingCause } from "../starting";
import type { Problem } from "../report";
import type { Snapshot } from "../snapshot";
import { servingPods, type Workload, workloadsIn } from "../workloads";
import {
  asProblem,
  bringBack,
  fullDiskCause,
  generalCause,
  mayBeWaiting,
  type Member,
  membersOf,
  namesOf,
  onlyWaits,
} from "./members";

/*
 * A Galera pod is ready while it belongs to a majority and has all writes. Its startup probe passes once it has
 * joined, so a pod that copies the data runs, and has not "started".
 */

const runbook = "docs/runbooks/dns-database.md";

export const isGalera = ({ kind, namespace, name }: Workload): boolean =>
  kind === "StatefulSet" && namespace === dnsNamespace && name === galeraName;

export const galeraOf = (cluster: Snapshot): Workload | undefined =>
  workloadsIn(cluster, dnsNamespace).find(isGalera);

/** Then its operator reports each of its objects as not ready, which adds nothing. */
export function galeraLacksPod(cluster: Snapshot): boolean {
  const galera = galeraOf(cluster);
  return galera !== undefined && servingPods(cluster, galera).length < Math.max(1, galera.wanted);
}

const hasJoined = ({ server }: Member): boolean => server?.started === true;

/** After a kill, a pod also copies what it has missed. */
const isCopying = (member: Member): boolean =>
  !hasJoined(member) &&
  member.cause?.kind !== "unready" &&
  (member.cause?.kind !== "crash" || (member.server?.restartCount ?? 0) < manyRestarts);

/** After a long copy, its pod has been unready for long. Only the last failure of the startup probe has the time. */
function hasJustJoined({ cluster }: StatusContext, { pod, node }: Member): boolean {
  const event = lastWarning(cluster, pod, ["Unhealthy"]);
  if (!event?.message?.startsWith("Startup probe")) return false;
  return cluster.secondsSince(timeOf(event), node) < settlingSeconds;
}

/** The fault of a member while others serve. */
function memberCause(context: StatusContext, member: Member, isRedundant: boolean) {
  const { name, pod, node, cause } = member;
  if (member.isServing || cause === undefined) return undefined;
  if (onlyWaits(member) && isCopying(member))
    return startingCause(`${name} copies the data of the other Galera nodes`);
  if (onlyWaits(member) && hasJoined(member)) {
    const since = conditionOf(pod, "Ready")?.lastTransitionTime;
    if (
      context.cluster.secondsSince(since, node) < settlingSeconds ||
      hasJustJoined(context, member)
    )
      return startingCause(`${name} catches up with the other Galera nodes`);
    const next = `hybrid verify --only kubespan. See ${runbook}#a-galera-node-is-cut-off`;
    return {
      kind: "quorum",
      cause: `${name} is cut off from the other Galera nodes`,
      next,
    } as const;
  }
  const general = generalCause(member);
  // Only with two other copies may its own be deleted.
  if (!general || !isRedundant || !["crash", "unready"].includes(cause.kind)) return general;
  return {
    ...general,
    next: `${cause.next}. If its data is damaged: ${runbook}#a-galera-node-is-lost`,
  };
}

/** Why no member serves. Undefined while all of them start. */
function quorumCause(workload: Workload, members: readonly Member[]): Cause | undefined {
  const lost = members.filter(({ isLost }) => isLost);
  const left = members.filter(({ isLost }) => !isLost);
  const restart = `${runbook}#all-galera-nodes-are-down`;
  if (lost.length > 0) {
    // A pod that does not exist has kept its volume. In a recovery, the operator wants none.
    const kept = workload.wanted - lost.length;
    const canContinue = kept < majorityOf(workload.wanted) && left.some(hasJoined);
    const lastResort = canContinue ? `${runbook}#two-galera-nodes-are-lost` : restart;
    const section = workload.wanted > 0 && kept <= 0 ? `${runbook}#restore-a-backup` : lastResort;
    return {
      kind: "quorum",
      cause: `Galera has no quorum, and has lost ${namesOf(lost)}`,
      next: `${bringBack(lost)}. Only if that is impossible: ${section}`,
    };
  }
  const isStarting = (member: Member): boolean =>
    member.cause?.kind === "starting" && !hasJoined(member);
  if (workload.wanted > 0 && members.every(isStarting)) return undefined;
  const next = `mariadb-operator recovers it if the nodes reach each other: hybrid verify --only kubespan. If a node stays away: ${restart}`;
  return { kind: "quorum", cause: "Galera has no quorum", next };
}

/** Empty if no member has a fault. */
export function galeraProblems(context: StatusContext, workload: Workload): readonly Problem[] {
  const members = membersOf(context, workload, "mariadb");
  const serving = members.filter(({ isServing }) => isServing).length;
  if (serving === 0) {
    // Without a quorum, a server that restarts waits for the others, and then ends.
    const hasOwnFault = (member: Member): boolean => !member.isLost && !mayBeWaiting(member);
    const own = members.flatMap(
      (member) =>
        fullDiskCause(context, member) ??
        (hasOwnFault(member) ? generalCause(member) : undefined) ??
        [],
    );
    const impact =
      "no DNS record can change. A name server answers only while its own Galera node keeps running";
    const causes = [...own, quorumCause(workload, members) ?? []].flat();
    return causes.map((cause) => asProblem(workload, cause, false, impact));
  }
  return members.flatMap((member) => {
    const cause = fullDiskCause(context, member) ?? memberCause(context, member, serving >= 2);
    const impact = `Galera works with ${serving} of ${workload.wanted} pods. Start no upgrade and no reboot`;
    return cause ? asProblem(workload, cause, true, impact) : [];
  });
}
