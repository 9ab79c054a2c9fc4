import { clusters, controlPlanesBySite } from "../../read/clusterNodes";
import { stackRule } from "../../engine/rule";
import { collectUnknowns } from "../../engine/unknown";

const anyNumber = -1;
const exactly = (what: string) =>
  ({
    type: "integer",
    minimum: anyNumber,
    default: anyNumber,
    description: `Exact number of control planes ${what}; -1 accepts every number.`,
  }) as const;

/** An even number of control planes tolerates no more failures than one fewer. */
export const controlPlanesAreSplitOverSites = stackRule(
  {
    name: "control-planes-are-split-over-sites",
    description: "A cluster has an odd number of control planes.",
    severity: "critical",
    remediationSteps:
      "set `role: controlplane` on three nodes in `hybrid:nodes`, at least two of them at the core site.",
    thresholds: {
      vpsControlPlanes: exactly("on VPS"),
      homeControlPlanes: exactly("at home"),
      minimumControlPlanes: {
        type: "integer",
        minimum: 1,
        default: 3,
        description: "Fewest control planes of both sites. It is 1 if `hybrid:nodes` has only one.",
      },
    },
  },
  (resources, { vpsControlPlanes, homeControlPlanes, minimumControlPlanes }, report) => {
    collectUnknowns(
      clusters(resources).map((cluster) => () => {
        const { vps, home, all } = controlPlanesBySite(cluster);
        const subject = cluster.name;
        const parts = [
          { place: "on VPS", count: vps, wanted: vpsControlPlanes, setting: "vpsControlPlanes" },
          {
            place: "at home",
            count: home,
            wanted: homeControlPlanes,
            setting: "homeControlPlanes",
          },
        ];
        for (const { place, count, wanted, setting } of parts) {
          if (wanted === anyNumber || wanted === count) continue;
          report({
            subject,
            actual: `${count} control planes ${place}`,
            expected: String(wanted),
            urn: cluster.urn,
            allowedBy: { [setting]: count },
          });
        }
        if (all % 2 === 0 || all < minimumControlPlanes) {
          report({
            subject,
            actual: `${all} control planes in all`,
            expected: `an odd number of at least ${minimumControlPlanes}`,
            urn: cluster.urn,
          });
        }
      }),
    );
  },
);
