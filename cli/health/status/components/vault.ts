import { flavors } from "../../../../components/vault/flavors";
import { vaultNamespace } from "../../../../components/vault/names";
import { majorityOf } from "../../../../config/model/nodes/topology";
import { hasCondition, labelOf, nameOf } from "../../../stack/cluster/objects";
import { lastWarningText, type StatusContext } from "../context";
import type { Cause } from "../placementCause";
import { settlingSeconds, startingCause } from "../starting";
import type { Problem } from "../report";
import type { Workload } from "../workloads";
import {
  asProblem,
  bringBack,
  fullDiskCause,
  generalCause,
  type Member,
  membersOf,
  namesOf,
  onlyWaits,
} from "./members";

/*
 * The server's container is ready while it is unsealed. Its pod is ready while it also has all writes of the active
 * server, so no pod is ready without a leader.
 */

const runbook = "docs/runbooks/vault.md";
const kubectl = `kubectl -n ${vaultNamespace}`;

const isUnsealed = ({ server, isLost }: Member): boolean => !isLost && server?.ready === true;

const isYoung = ({ runningSeconds = 0 }: Member): boolean => runningSeconds < settlingSeconds;

/** The server writes these labels to its own pod. */
const isInitialized = ({ settings }: StatusContext, { pod }: Member): boolean =>
  labelOf(pod, `${settings.vault.flavor}-initialized`) !== "false";

/** Only a running job has the root token of a new Vault, so it must not be deleted. */
function initializationStep({ cluster }: StatusContext): string {
  const running = cluster
    .in(vaultNamespace, "jobs")
    .filter((job) => nameOf(job).startsWith("vault-initialization-"))
    .find((job) => !hasCondition(job, "Complete") && !hasCondition(job, "Failed"));
  return running === undefined
    ? `run its job again (${runbook}#run-the-initialization-job-again)`
    : `its job has not ended: ${kubectl} logs job/${nameOf(running)} --tail=20`;
}

/** Of a server that runs, and is not unsealed. */
function sealCause(context: StatusContext, member: Member, all: readonly Member[]): Cause {
  const { unseal, flavor } = context.settings.vault;
  const { name } = member;
  const isNew = !all.some((peer) => isInitialized(context, peer));
  if (unseal.by === "shamir") {
    const enter = `${kubectl} exec -it ${name} -- ${flavors[flavor].binary} operator unseal`;
    const [cause, step] = isNew
      ? ["Vault is not initialized", "initialize it with the keys of its holders"]
      : [`${name} is sealed`, `each key holder runs: ${enter}`];
    return { kind: "secret", cause, next: `${step} (${runbook}#vault-is-sealed)` };
  }
  // A new server waits for the job, or for the data of the others, as long as any application may start.
  const isJoining = !isInitialized(context, member) && member.cause?.kind === "starting";
  if (isYoung(member) || isJoining) return startingCause(`${name} starts`);
  if (isNew) {
    const next = `${initializationStep(context)}. If it had data: ${runbook}#restore-a-snapshot`;
    return { kind: "unready", cause: "Vault is not initialized, and has no data", next };
  }
  if (!isInitialized(context, member)) {
    const next = `hybrid verify --only kubespan. See ${runbook}#a-pod-does-not-replicate`;
    return { kind: "quorum", cause: `${name} has no data, and has not joined the others`, next };
  }
  const next = `${kubectl} delete pod ${name}. If it stays sealed: ${runbook}#vault-is-sealed`;
  return { kind: "unready", cause: `${name} is sealed`, next };
}

/** The fault of a member that is its own. Undefined for an unsealed one. */
function ownCause(
  context: StatusContext,
  member: Member,
  all: readonly Member[],
): Cause | undefined {
  const { by } = context.settings.vault.unseal;
  const { name, cause } = member;
  const ofDisk = fullDiskCause(context, member);
  if (ofDisk !== undefined || isUnsealed(member)) return ofDisk;
  if (member.isLost || cause === undefined) return generalCause(member);
  if (cause.kind === "crash" && by !== "shamir") {
    const source = by === "static" ? "its unseal key" : `its key service (${by})`;
    const text = `${name} ends at its start, usually because it cannot use ${source}`;
    return { ...cause, cause: text, next: `${cause.next} (${runbook}#vault-is-sealed)` };
  }
  return onlyWaits(member) ? sealCause(context, member, all) : generalCause(member);
}

/** A server reads its certificate only at its start. The words are those of Go's TLS library. */
const hasExpired = ({ cluster }: StatusContext, { pod }: Member): boolean =>
  lastWarningText(cluster, pod, ["Unhealthy"]).includes("certificate has expired");

function expiredCause(members: readonly Member[]): Cause {
  const next = `restart one after the other, such as: ${kubectl} delete pod ${members[0]?.name ?? ""} (${runbook}#the-certificate-has-expired)`;
  const cause = `the certificate that ${namesOf(members)} read at the start has expired`;
  return { kind: "certificate", cause, next };
}

function laggingCause(context: StatusContext, member: Member): Cause {
  const { name } = member;
  if (isYoung(member)) return startingCause(`${name} starts`);
  if (hasExpired(context, member)) return expiredCause([member]);
  const next = `hybrid verify --only kubespan. If that passes, restart it (${runbook}#a-pod-does-not-replicate)`;
  return { kind: "quorum", cause: `${name} is unsealed, but does not replicate`, next };
}

/** Of a majority that is unsealed, and has no ready pod. */
function leaderCause(
  context: StatusContext,
  { wanted }: Workload,
  unsealed: readonly Member[],
): Cause {
  if (unsealed.some(isYoung)) return startingCause("Vault elects its leader");
  const expired = unsealed.filter((member) => hasExpired(context, member));
  if (expired.length > 0) return expiredCause(expired);
  const log = `${kubectl} logs ${namesOf(unsealed)} -c ${context.settings.vault.flavor} --tail=20`;
  // A single pod needs no link to another node.
  const step = wanted > 1 ? "hybrid verify --only kubespan" : log;
  const next = `${step}. See ${runbook}#vault-has-no-leader`;
  return { kind: "quorum", cause: "Vault is unsealed, but has no leader", next };
}

function quorumCause(
  context: StatusContext,
  { wanted }: Workload,
  members: readonly Member[],
): Cause {
  const lost = members.filter(({ isLost }) => isLost);
  const withoutData = members.filter((member) => member.isLost || !isInitialized(context, member));
  const section = withoutData.length < wanted ? "two-vault-pods-are-lost" : "restore-a-snapshot";
  return {
    kind: "quorum",
    cause: `Vault has lost ${wanted > 1 ? "its quorum with " : ""}${namesOf(lost)}`,
    next: `${bringBack(lost)}. Only if that is impossible: ${runbook}#${section}`,
  };
}

function causesOf(
  context: StatusContext,
  workload: Workload,
  members: readonly Member[],
): readonly Cause[] {
  const own = (some: readonly Member[]): readonly Cause[] =>
    some.flatMap((member) => ownCause(context, member, members) ?? []);
  const waiting = members.filter((member) => isUnsealed(member) && !member.isServing);
  const unexplained = waiting.filter((member) => !fullDiskCause(context, member));
  if (members.some(({ isServing }) => isServing))
    return [...own(members), ...unexplained.map((member) => laggingCause(context, member))];
  if (unexplained.length >= majorityOf(workload.wanted))
    return [leaderCause(context, workload, unexplained), ...own(members)];
  const lost = members.filter(({ isLost }) => isLost);
  if (workload.wanted - lost.length >= majorityOf(workload.wanted)) return own(members);
  return [quorumCause(context, workload, members), ...own(members.filter(({ isLost }) => !isLost))];
}

/** Empty if no server has a fault. */
export function vaultProblems(context: StatusContext, workload: Workload): readonly Problem[] {
  if (workload.wanted === 0) return [];
  const members = membersOf(context, workload, context.settings.vault.flavor);
  const serving = members.filter(({ isServing }) => isServing).length;
  const impact =
    serving > 0
      ? `Vault works with ${serving} of ${workload.wanted} pods. Start no upgrade and no reboot`
      : "no secret is synchronized. Running pods keep theirs, and one with 'secretFiles' cannot start";
  return causesOf(context, workload, members).map((cause) =>
    asProblem(workload, cause, serving > 0, impact),
  );
}
