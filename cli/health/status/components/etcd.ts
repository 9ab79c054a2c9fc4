import { isReady } from "../../../../components/shared/kubernetes/readiness";
import type { Lease } from "../../../../base/kubernetes/kinds/builtIn";
import { majorityOf } from "../../../../config/model/nodes/topology";
import { ageText } from "../../../base/terminal/amounts";
import { conditionOf, findNamed, hasCondition, labelOf } from "../../../stack/cluster/objects";
import { leaseSeconds, renewalOf } from "../clocks";
import { type StatusContext, survivorRunbook } from "../context";
import type { Problem, Report, ServiceStatus, Subject } from "../report";
import type { Snapshot } from "../snapshot";

/* etcd is no pod, so only the Leases that are written through it show its state. */

/** The row of the control planes. */
export const kubernetesRow = "kubernetes";

/** The API server of a node starts within this time after the node is ready. */
const bootSeconds = 300;

const hostOf = (lease: Lease): string => labelOf(lease, "kubernetes.io/hostname");

/** A clock that is behind by less than `leaseSeconds` is not corrected, but it also delays the Lease of the kubelet. */
function isCurrent(cluster: Snapshot, lease: Lease, name: string): boolean {
  const age = cluster.secondsSince(renewalOf(lease), name);
  if (age < leaseSeconds) return true;
  const ofKubelet = cluster.secondsSince(
    renewalOf(findNamed(cluster.lists.heartbeats, name)),
    name,
  );
  return (
    ofKubelet <= leaseSeconds &&
    age - ofKubelet < leaseSeconds / 3 &&
    isReady(findNamed(cluster.lists.nodes, name))
  );
}

/** Each API server writes its Lease through the etcd member of its own node. Undefined if the Leases do not tell. */
function storesLease(cluster: Snapshot, name: string): boolean | undefined {
  const leases = cluster.clocks.serverLeases;
  if (!leases.some((lease) => findNamed(cluster.lists.nodes, hostOf(lease)))) return undefined;
  return leases
    .filter((lease) => hostOf(lease) === name)
    .some((lease) => isCurrent(cluster, lease, name));
}

function memberFault(
  { cluster, hasOpenRestore }: StatusContext,
  name: string,
): Problem | undefined {
  const node = findNamed(cluster.lists.nodes, name);
  const stores = storesLease(cluster, name);
  if (node === undefined || stores === true) return undefined;
  const common = { kind: "quorum", state: "degraded" } as const;
  if (hasCondition(node, "Ready", "Unknown")) {
    const ifLost = hasOpenRestore
      ? survivorRunbook
      : `hybrid replace-node ${name}. See docs/runbooks/nodes.md#the-node-is-lost`;
    const next = `bring ${name} back. If it is lost for good: ${ifLost}`;
    return { ...common, cause: `etcd has lost its member on ${name}`, next };
  }
  if (stores === undefined || !isReady(node)) return undefined;
  const readySince = conditionOf(node, "Ready")?.lastTransitionTime;
  return {
    ...common,
    state: cluster.secondsSince(readySince, name) < bootSeconds ? "starting" : "degraded",
    cause: `the etcd member or the API server on ${name} does not work`,
    next: "hybrid verify --only etcd. See docs/runbooks/etcd.md#a-member-is-down",
  };
}

/** The members that are lost. The cluster has answered, so the others have a quorum. */
export function etcdProblems(context: StatusContext): readonly Problem[] {
  const members = context.settings.nodes.filter(({ role }) => role === "controlplane");
  if (members.length < 2) return [];
  const faults = members.flatMap(({ name }) => memberFault(context, name) ?? []);
  const spare = members.length - faults.length - majorityOf(members);
  const impact = `the cluster works${spare > 0 ? "" : ", and the loss of one more control plane stops its API"}`;
  return faults.map((fault) => ({ ...fault, impact }));
}

/** The report of a cluster that stores nothing. Its statuses are old, and no other step can be stored. */
export function frozenReport(report: Report, frozenSeconds: number): Report {
  const problem: Problem = {
    kind: "quorum",
    state: "down",
    cause: `etcd refuses every write, probably because it is full. The last one was ${ageText(frozenSeconds)}`,
    impact:
      "pods keep running, but none is replaced, no backup runs, and no certificate is renewed. All other states are unknown",
    next: "docs/runbooks/etcd.md#etcd-is-full",
  };
  const unknown = <Own extends Subject>(subject: Own): Own => ({
    ...subject,
    state: "unknown",
    problems: [],
  });
  const row: ServiceStatus = {
    name: kubernetesRow,
    source: "stack",
    version: "",
    urls: [],
    readyPods: 0,
    wantedPods: 0,
    ...report.platform.find(({ name }) => name === kubernetesRow),
    state: problem.state,
    problems: [problem],
  };
  const others = report.platform.filter(({ name }) => name !== kubernetesRow);
  return {
    ...report,
    nodes: report.nodes.map(unknown),
    platform: [row, ...others.map(unknown)],
    applications: report.applications.map(unknown),
    flux: [],
    objects: [],
    notes: [],
  };
}

/** For a cluster whose API server runs, and reads nothing. */
export const noQuorum = {
  problem:
    "the cluster is DOWN: its API server runs, but etcd does not answer, or has lost its quorum. Pods keep running, but none is replaced",
  fix: "docs/runbooks/etcd.md#no-quorum",
} as const;
