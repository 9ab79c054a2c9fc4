import { prefersSite, required } from "../../read/placement";
import { objectRule } from "../../engine/contentRule";
import { isRecord, valueAt } from "../../../config/base/values";
import { eachWorkload } from "../../read/workloads";

function requiresNodes(podSpec: unknown): boolean {
  const selector = valueAt(podSpec, "nodeSelector");
  const hasSelector = isRecord(selector) && Object.keys(selector).length > 0;
  const hasAffinity = valueAt(podSpec, "affinity", "nodeAffinity", required) !== undefined;
  return hasSelector || hasAffinity;
}

/** The scheduler ignores a preference when the preferred nodes are full, and never moves the pod back. */
export const sitesAreRequiredNotPreferred = objectRule(
  {
    name: "sites-are-required-not-preferred",
    description: "A pod that prefers a site also has a required affinity for a site.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps:
      "move the term with `hybrid.cluster/site` to `requiredDuringSchedulingIgnoredDuringExecution`.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    eachWorkload(resource, ({ subject, podSpec }) => {
      if (!prefersSite(podSpec) || requiresNodes(podSpec)) return;
      report({ subject, actual: "only prefers a site", expected: "required placement" });
    });
  },
);
