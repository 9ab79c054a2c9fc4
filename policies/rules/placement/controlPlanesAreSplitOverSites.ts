import { clusters, controlPlanesBySite } from "../../read/clusterNodes";
import { programRule } from "../../engine/rule";
import { fitsCount, siteCountSetting } from "../../engine/siteSetting";
import { checkEach } from "../../engine/unknown";

const exactly = (place: string) =>
  siteCountSetting(`Exact number of control planes ${place}; -1 accepts every number.`);

/** An even number of control planes tolerates no more failures than one fewer. */
export const controlPlanesAreSplitOverSites = programRule(
  {
    name: "control-planes-are-split-over-sites",
    description: "A cluster has an odd number of control planes.",
    severity: "critical",
    noAdmissionPolicy: "Talos nodes are not Kubernetes objects.",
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
  ({ resources }, settings, report) => {
    checkEach(clusters(resources), (cluster) => {
      const { name: subject, urn } = cluster;
      const { vps, home, all } = controlPlanesBySite(cluster);

      const sites = [
        { place: "on VPS", count: vps, setting: "vpsControlPlanes" },
        { place: "at home", count: home, setting: "homeControlPlanes" },
      ] as const;
      for (const { place, count, setting } of sites) {
        if (fitsCount(count, settings[setting])) continue;
        const actual = `${count} control planes ${place}`;
        const expected = String(settings[setting]);
        report({ subject, actual, expected, urn, allowedBy: { [setting]: count } });
      }

      const isOdd = all % 2 === 1;
      if (isOdd && all >= settings.minimumControlPlanes) return;
      const expected = `an odd number of at least ${settings.minimumControlPlanes}`;
      report({ subject, actual: `${all} control planes in all`, expected, urn });
    });
  },
);
