import { eachMemberGroup, eligibleBySite } from "../../read/members";
import { programRule } from "../../engine/rule";

const anyNumber = -1;
const exactly = (what: string) =>
  ({
    type: "integer",
    minimum: anyNumber,
    default: anyNumber,
    description: `Exact number of nodes ${what} that members may run on; -1 accepts every safe number.`,
  }) as const;

/**
 * The database runs on while home is away only if a majority of its members is on VPS. A local volume
 * ties each member to its first node, so no other split may be possible at the start.
 */
export const quorumMembersAreSplitOverSites = programRule(
  {
    name: "quorum-members-are-split-over-sites",
    description: "Replicated databases always have a majority of their members on VPS.",
    severity: "critical",
    remediationSteps:
      "require the host names of two VPS and of one node at home, by `kubernetes.io/hostname` in a required node affinity.",
    thresholds: { vpsMembers: exactly("on VPS"), homeMembers: exactly("at home") },
  },
  (program, { vpsMembers, homeMembers }, report) => {
    eachMemberGroup(program, (group, nodes, urn) => {
      const { vps, home } = eligibleBySite(group, nodes, program);
      const { subject } = group;
      const actual = `may run on ${vps} nodes on VPS and ${home} at home`;
      if (vpsMembers !== anyNumber || homeMembers !== anyNumber) {
        const isRight =
          (vpsMembers === anyNumber || vps === vpsMembers) &&
          (homeMembers === anyNumber || home === homeMembers);
        if (isRight) return;
        const shown = (count: number): string => (count === anyNumber ? "any" : String(count));
        const expected = `${shown(vpsMembers)} on VPS and ${shown(homeMembers)} at home`;
        report({ subject, actual, expected, urn });
        return;
      }
      const members = group.replicas();
      const majority = Math.floor(members / 2) + 1;
      const minority = members - majority;
      if (vps >= majority && home <= minority) return;
      const expected = `at least ${majority} on VPS and at most ${minority} at home`;
      report({ subject, actual, expected, urn });
    });
  },
);
