import { eachMemberGroup } from "../../read/members";
import { isKeptApart } from "../../read/placement";
import { programRule } from "../../engine/rule";
import { valueAt } from "../../../config/values";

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
    eachMemberGroup(program, ({ subject, chart, podSpec }, _nodes, urn) => {
      // The charts have this anti-affinity, unless the values replace it.
      const isCharts = chart !== undefined && valueAt(podSpec, "affinity") === undefined;
      if (isCharts || isKeptApart(podSpec)) return;
      const actual = "members may share a node";
      report({ subject, actual, expected: "required anti-affinity by host name", urn });
    });
  },
);
