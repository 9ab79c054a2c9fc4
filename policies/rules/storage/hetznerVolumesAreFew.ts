import { contentRule } from "../../engine/contentRule";
import { shownResource } from "../../engine/namedResource";
import { aboveCap, hetznerVolumes } from "../../read/hetznerVolumes";

/** Warns before `hetzner-volumes-are-capped` refuses. */
export const hetznerVolumesAreFew = contentRule(
  {
    name: "hetzner-volumes-are-few",
    description: "The program has few Hetzner volumes: by default at most two.",
    enforcementLevel: "advisory",
    severity: "medium",
    remediationSteps: "check that you need each volume, because each has a monthly cost.",
    thresholds: {
      warnAboveVolumes: {
        type: "integer",
        minimum: 0,
        default: 2,
        description: "Hetzner volumes above which the rule warns.",
      },
    },
  },
  ({ inputs }, settings, report) => {
    if (aboveCap.has(inputs)) return;
    const { total, last, requireAll } = hetznerVolumes(inputs, settings);
    if (last !== undefined && total > settings.warnAboveVolumes) {
      report({
        subject: shownResource(last),
        actual: `raises the program to ${total} Hetzner volumes`,
        expected: `${settings.warnAboveVolumes} or fewer`,
      });
    }
    requireAll();
  },
);
