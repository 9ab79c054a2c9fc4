import { disruptionsAllowed, eachMemberGroup } from "../../read/members";
import { releaseOf } from "../../read/releases";
import type { Workload } from "../../read/workloads";
import { programRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";
import { valueAt } from "../../../config/base/values";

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
    const check = (
      { subject, replicas }: Workload,
      allowed: number | undefined,
      urn: string,
    ): void => {
      // A single member has no budget, which would only block the drain.
      if ((allowed ?? replicas()) <= 1) return;
      const actual = `lets ${allowed ?? "any number of"} members be evicted at once`;
      report({ subject, actual, expected: "1 at most", urn });
    };
    const releases = new Map(
      program.inputs.flatMap((resource) => {
        const release = releaseOf(resource);
        return release === undefined ? [] : [[resource.urn, release] as const];
      }),
    );
    eachMemberGroup(program, (group, _nodes, urn) => {
      const { spec, replicas, isKnownByImage } = group;
      // The budget of a StatefulSet is an object of its own.
      if (isKnownByImage) return;
      const release = releases.get(urn);
      // The operator's own budget is half of the members, rounded up; the charts' is 1.
      const standard = { maxUnavailable: undefined, minAvailable: "50%" };
      if (release === undefined) {
        const budget = valueAt(spec, "podDisruptionBudget");
        const own = {
          maxUnavailable: valueAt(budget, "maxUnavailable"),
          minAvailable: valueAt(budget, "minAvailable"),
        };
        check(group, disruptionsAllowed(budget === undefined ? standard : own, replicas()), urn);
        return;
      }
      collectUnknowns([
        () => {
          const at = "server.ha.disruptionBudget";
          const isOff = release.value(`${at}.enabled`) === false;
          const own = release.value(`${at}.maxUnavailable`) ?? 1;
          const budget = { maxUnavailable: own, minAvailable: undefined };
          check(group, isOff ? undefined : disruptionsAllowed(budget, replicas()), urn);
        },
      ]);
    });
  },
);
