import { majorityOf } from "../../../config/model/nodes/topology";
import { eachMemberGroup, eligibleBySite } from "../../read/members";
import { contentRule } from "../../engine/contentRule";
import {
  anyCount,
  atSite,
  coreSetting,
  fitsCount,
  otherSite,
  siteCountSetting,
} from "../../engine/siteSetting";

const exactly = (place: string) =>
  siteCountSetting(
    `Exact number of nodes ${place} that members may run on; -1 accepts every safe number.`,
  );

/** Numbers of nodes. */
interface Split {
  readonly vps: number;
  readonly home: number;
}

const shownCount = (count: number): string => (count === anyCount ? "any" : String(count));

/** The numbers that the settings state; undefined if the split has them. */
function missedNumbers(split: Split, stated: Split): string | undefined {
  if (fitsCount(split.vps, stated.vps) && fitsCount(split.home, stated.home)) return undefined;
  return `${shownCount(stated.vps)} on VPS and ${shownCount(stated.home)} at home`;
}

/** The numbers that keep a majority at the core site; undefined if the split has them. */
function missedMajority(
  { vps, home }: Split,
  members: number,
  coreSite: string,
): string | undefined {
  const majority = majorityOf(members);
  const minority = members - majority;
  const [atCore, elsewhere] = coreSite === "vps" ? [vps, home] : [home, vps];
  if (atCore >= majority && elsewhere <= minority) return undefined;
  return `at least ${majority} ${atSite(coreSite)} and at most ${minority} ${atSite(otherSite(coreSite))}`;
}

/**
 * The database outlasts the other site only if a majority of its members is at the core site. A local
 * volume ties each member to its first node, so no other split may be possible at the start.
 */
export const quorumMembersAreSplitOverSites = contentRule(
  {
    name: "quorum-members-are-split-over-sites",
    description: "Replicated databases always have a majority of their members at the core site.",
    severity: "critical",
    noAdmissionPolicy: "It needs the labels and taints of all nodes.",
    remediationSteps:
      "require the host names of three nodes, at least two of them at the core site, by `kubernetes.io/hostname` in a required node affinity.",
    thresholds: {
      coreSite: coreSetting,
      vpsMembers: exactly("on VPS"),
      homeMembers: exactly("at home"),
    },
  },
  (program, { coreSite, vpsMembers, homeMembers }, report) => {
    const isStated = vpsMembers !== anyCount || homeMembers !== anyCount;
    eachMemberGroup(program, (group, nodes, urn) => {
      const split = eligibleBySite(group, nodes, program);
      const expected = isStated
        ? missedNumbers(split, { vps: vpsMembers, home: homeMembers })
        : missedMajority(split, group.replicas(), coreSite);
      if (expected === undefined) return;
      const actual = `may run on ${split.vps} nodes on VPS and ${split.home} at home`;
      report({ subject: group.subject, actual, expected, urn });
    });
  },
);
