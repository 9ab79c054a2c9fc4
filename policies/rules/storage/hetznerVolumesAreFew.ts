import { storageClasses, volumesAbove } from "../../read/hetznerVolumes";
import { resourceRule } from "../../engine/rule";

const check = volumesAbove("or fewer");

/** Warns before `hetzner-volumes-are-capped` refuses. */
export const hetznerVolumesAreFew = resourceRule(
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
      storageClasses,
    },
  },
  (resource, settings, report) => {
    check(resource, settings.warnAboveVolumes, settings.storageClasses, report);
  },
);
