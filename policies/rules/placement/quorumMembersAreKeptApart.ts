import { eachMemberGroup } from "../../read/members";
import { hostLabel } from "../../read/placement";
import { antiAffinityTerms, termSelects } from "../../read/podSelectors";
import { contentRule } from "../../engine/contentRule";
import { valueAt } from "../../../base/values";

/** Two members on one node fail together, and with them the majority. */
export const quorumMembersAreKeptApart = contentRule(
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
      const hasChartDefault = chart !== undefined && valueAt(podSpec, "affinity") === undefined;
      const terms = antiAffinityTerms(members, hostLabel);
      // `pods-fit-their-nodes` names a term that may select other pods than the members.
      const maySelectMembers = (term: unknown): boolean =>
        termSelects(term, members, members) !== false;
      if (hasChartDefault || terms.some(maySelectMembers)) return;
      const finding = { subject, expected: "required anti-affinity by host name", urn };
      if (terms.length === 0) {
        report({ ...finding, actual: "members may share a node" });
        return;
      }
      report({
        ...finding,
        actual: "members may share a node, because their anti-affinity selects only other pods",
        fix: `add a term to ${members.keyOf("affinity")}.podAntiAffinity whose labelSelector matches the members' own labels.`,
      });
    });
  },
);
