import { eachMemberGroup } from "../../read/members";
import { hostLabel } from "../../read/placement";
import { antiAffinityTerms } from "../../read/podSelectors";
import { programRule } from "../../engine/rule";
import { valueAt } from "../../../config/base/values";

/** Two members on one node fail together, and with them the majority. */
export const quorumMembersAreKeptApart = programRule(
  {
    name: "quorum-members-are-kept-apart",
    description: "Members of a replicated database never share a node.",
    severity: "critical",
    remediationSteps:
      "set `affinity.antiAffinityEnabled: true` on a MariaDB; for OpenBao and Vault repeat the required hostname anti-affinity in `server.affinity`, which replaces the chart's.",
    thresholds: {},
  },
  (program, _settings, report) => {
    eachMemberGroup(program, (members, _nodes, urn) => {
      const { subject, chart, podSpec } = members;
      // The charts have this anti-affinity, unless the values replace it.
      const isCharts = chart !== undefined && valueAt(podSpec, "affinity") === undefined;
      // `pods-fit-their-nodes` names a term that may select other pods than the members.
      if (isCharts || antiAffinityTerms(members, hostLabel).length > 0) return;
      const actual = "members may share a node";
      report({ subject, actual, expected: "required anti-affinity by host name", urn });
    });
  },
);
