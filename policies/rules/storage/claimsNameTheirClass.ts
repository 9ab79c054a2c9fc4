import { classOf, eachClaim } from "../../read/programClaims";
import { objectRule } from "../../engine/contentRule";
import { valueAt } from "../../../base/values";

/** Which class is the default can change, and then new volumes are on another site. */
export const claimsNameTheirClass = objectRule(
  {
    name: "claims-name-their-class",
    description: "Every claim names its storage class.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps: "set `storageClassName` to hcloud-volumes, proxmox or local-path.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    eachClaim(resource, ({ subject, spec, classKey = "storageClassName" }) => {
      // A claim with a volume name or an empty class uses an existing volume.
      const namesVolume = valueAt(spec, "volumeName") !== undefined;
      const usesExistingVolume = namesVolume || valueAt(spec, "storageClassName") === "";
      if (classOf(spec) !== undefined || usesExistingVolume) return;
      const fix = `set ${classKey}: hcloud-volumes, proxmox or local-path.`;
      report({ subject, actual: "has no storage class", expected: "the class of its site", fix });
    });
  },
);
