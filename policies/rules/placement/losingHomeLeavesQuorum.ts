import { clusters, controlPlanesBySite } from "../../read/clusterNodes";
import { stackRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";

/** Without a majority of the etcd members, the Kubernetes API stops. */
export const losingHomeLeavesQuorum = stackRule(
  {
    name: "losing-home-leaves-quorum",
    description: "The control planes on VPS keep the quorum of etcd while home is offline.",
    severity: "critical",
    remediationSteps:
      "move control planes to site vps in `hybrid:nodes` until they are more than half of all.",
    thresholds: {
      spareVpsMembers: {
        type: "integer",
        minimum: 0,
        default: 0,
        description: "Members the VPS site has beyond the bare majority.",
      },
    },
  },
  (resources, { spareVpsMembers }, report) => {
    collectUnknowns(
      clusters(resources).map((cluster) => () => {
        const { vps, all } = controlPlanesBySite(cluster);
        const needed = Math.floor(all / 2) + 1 + spareVpsMembers;
        if (vps < needed) {
          report({
            subject: cluster.name,
            actual: `${vps} of ${all} etcd members are on VPS`,
            expected: `at least ${needed} there`,
            urn: cluster.urn,
          });
        }
      }),
    );
  },
);
