import { storageClasses, volumesAbove } from "../../read/hetznerVolumes";
import { resourceRule } from "../../engine/rule";

const check = volumesAbove("at most", "maximumVolumes");

/** Each volume costs money every month, and ties its pod to one location. */
export const hetznerVolumesAreCapped = resourceRule(
  {
    name: "hetzner-volumes-are-capped",
    description: "The program has at most three Hetzner volumes.",
    severity: "high",
    remediationSteps: "raise the limit, or remove a volume that you do not need.",
    thresholds: {
      maximumVolumes: {
        type: "integer",
        minimum: 0,
        default: 3,
        description: "Hetzner volumes a program may ask for.",
      },
      storageClasses,
    },
  },
  (resource, settings, report) => {
    check(resource, settings.maximumVolumes, settings.storageClasses, report);
  },
);
