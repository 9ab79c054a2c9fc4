import { prefersSite } from "../../read/placement";
import { objectRule } from "../../engine/contentRule";
import { isRecord, valueAt } from "../../../config/base/values";
import { eachWorkload } from "../../read/workloads";

/** The scheduler ignores a preference when the preferred nodes are full, and never moves the pod back. */
export const sitesAreRequiredNotPreferred = objectRule(
  {
    name: "sites-are-required-not-preferred",
    description: "Pods that prefer a site also require one.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps:
      "move the term with `hybrid.cluster/site` to `requiredDuringSchedulingIgnoredDuringExecution`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    eachWorkload(resource, ({ subject, podSpec }) => {
      if (!prefersSite(podSpec)) return;
      const selector = valueAt(podSpec, "nodeSelector");
      const isSelected = isRecord(selector) && Object.keys(selector).length > 0;
      const required = valueAt(
        podSpec,
        "affinity",
        "nodeAffinity",
        "requiredDuringSchedulingIgnoredDuringExecution",
      );
      if (isSelected || required !== undefined) return;
      report({ subject, actual: "only prefers a site", expected: "required placement" });
    });
  },
);
