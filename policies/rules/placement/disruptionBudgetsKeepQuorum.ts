import { disruptionsAllowed, eachMemberGroup } from "../../read/members";
import { type Release, releaseOf } from "../../read/releases";
import type { Workload } from "../../read/workloads";
import { programRule } from "../../engine/rule";
import { valueAt } from "../../../base/values";

/** Members that mariadb-operator lets a drain evict. Its default is half of them, rounded up. */
function evictionsByOperator({ spec, replicas }: Workload): number | undefined {
  const stated = valueAt(spec, "podDisruptionBudget");
  const budget = stated === undefined ? { minAvailable: "50%" } : stated;
  const maxUnavailable = valueAt(budget, "maxUnavailable");
  const minAvailable = valueAt(budget, "minAvailable");
  return disruptionsAllowed({ maxUnavailable, minAvailable }, replicas());
}

/** Members that the chart of OpenBao or Vault lets a drain evict. Its default is 1. */
function evictionsByChart({ replicas }: Workload, release: Release): number | undefined {
  const isOff = release.value("server.ha.disruptionBudget.enabled") === false;
  const maxUnavailable = release.value("server.ha.disruptionBudget.maxUnavailable") ?? 1;
  if (isOff) return undefined;
  return disruptionsAllowed({ maxUnavailable, minAvailable: undefined }, replicas());
}

/** A drain evicts as many members as the budget allows. Two of three are the majority. */
export const disruptionBudgetsKeepQuorum = programRule(
  {
    name: "disruption-budgets-keep-quorum",
    description: "A drain evicts at most one member of a replicated database at a time.",
    severity: "high",
    remediationSteps:
      "set `podDisruptionBudget.maxUnavailable: 1` on a MariaDB, and leave `server.ha.disruptionBudget` of OpenBao and Vault enabled with 1.",
    thresholds: {},
  },
  (program, _settings, report) => {
    const releases = new Map(program.inputs.map((resource) => [resource.urn, releaseOf(resource)]));
    eachMemberGroup(program, (members, _nodes, urn) => {
      // The budget of a StatefulSet is an object of its own.
      if (members.isKnownByImage) return;
      const release = releases.get(urn);
      const evictions = release ? evictionsByChart(members, release) : evictionsByOperator(members);
      // A single member has no budget, which would only block the drain.
      if ((evictions ?? members.replicas()) <= 1) return;
      const actual = `lets ${evictions ?? "any number of"} members be evicted at once`;
      report({ subject: members.subject, actual, expected: "1 at most", urn });
    });
  },
);
