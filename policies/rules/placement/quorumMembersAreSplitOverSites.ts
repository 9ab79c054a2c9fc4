import { majorityOf } from "../../../config/model/nodes/topology";
import { eachMemberGroup, eligibleBySite } from "../../read/members";
import { contentRule } from "../../engine/contentRule";
import { atSite, coreSetting, otherSite } from "../../engine/siteSetting";

const anyNumber = -1;
const exactly = (what: string) =>
  ({
    type: "integer",
    minimum: anyNumber,
    default: anyNumber,
    description: `Exact number of nodes ${what} that members may run on; -1 accepts every safe number.`,
  }) as const;

/**
 * The database outlasts the other site only if a majority of its members is at the core site. A local
 * volume ties each member to its first node, so no other split may be possible at the start.
 */
export const quorumMembersAreSplitOverSites = contentRule(
  {
    name: "quorum-members-are-split-over-sites",
    description: "Replicated databases always have a majority of their members at the core site.",
    severity: "critical",
    remediationSteps:
      "require the host names of three nodes, at least two of them at the core site, by `kubernetes.io/hostname` in a required node affinity.",
    thresholds: {
      coreSite: coreSetting,
      vpsMembers: exactly("on VPS"),
      homeMembers: exactly("at home"),
    },
  },
  (program, { coreSite, vpsMembers, homeMembers }, report) => {
    eachMemberGroup(program, (group, nodes, urn) => {
      const { vps, home } = eligibleBySite(group, nodes, program);
      const { subject, isKnownByImage: isNew } = group;
      const actual = `may run on ${vps} nodes on VPS and ${home} at home`;
      if (vpsMembers !== anyNumber || homeMembers !== anyNumber) {
        const isRight =
          (vpsMembers === anyNumber || vps === vpsMembers) &&
          (homeMembers === anyNumber || home === homeMembers);
        if (isRight) return;
        const shown = (count: number): string => (count === anyNumber ? "any" : String(count));
        const expected = `${shown(vpsMembers)} on VPS and ${shown(homeMembers)} at home`;
        report({ subject, actual, expected, urn, isNew });
        return;
      }
      const members = group.replicas();
      const majority = majorityOf(members);
      const minority = members - majority;
      const [atCore, elsewhere] = coreSite === "vps" ? [vps, home] : [home, vps];
      if (atCore >= majority && elsewhere <= minority) return;
      const expected = `at least ${majority} ${atSite(coreSite)} and at most ${minority} ${atSite(otherSite(coreSite))}`;
      report({ subject, actual, expected, urn, isNew });
    });
  },
);
