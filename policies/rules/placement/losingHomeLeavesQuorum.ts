import { majorityOf } from "../../../config/model/nodes/topology";
import { clusters, controlPlanesBySite } from "../../read/clusterNodes";
import { programRule } from "../../engine/rule";
import { atSite, coreSetting } from "../../engine/siteSetting";
import { checkEach } from "../../engine/unknown";

/** Without a majority of the etcd members, the Kubernetes API stops. */
export const losingHomeLeavesQuorum = programRule(
  {
    name: "losing-home-leaves-quorum",
    description:
      "The core site has more than half of the control planes, so etcd keeps its quorum without the second site.",
    severity: "critical",
    noAdmissionPolicy: "Talos nodes are not Kubernetes objects.",
    remediationSteps:
      "move control planes to the core site in `hybrid:nodes` until they are more than half of all.",
    thresholds: {
      coreSite: coreSetting,
      spareVpsMembers: {
        type: "integer",
        minimum: 0,
        default: 0,
        description: "Members the core site has beyond the bare majority.",
      },
    },
  },
  ({ resources }, { coreSite, spareVpsMembers }, report) => {
    checkEach(clusters(resources), (cluster) => {
      const { vps, home, all } = controlPlanesBySite(cluster);
      const members = coreSite === "vps" ? vps : home;
      const needed = majorityOf(all) + spareVpsMembers;
      if (members >= needed) return;
      report({
        subject: cluster.name,
        actual: `${members} of ${all} etcd members are ${atSite(coreSite)}`,
        expected: `at least ${needed} there`,
        fix: `move control planes to site ${coreSite} in \`hybrid:nodes\` until they are more than half of all.`,
        urn: cluster.urn,
      });
    });
  },
);
