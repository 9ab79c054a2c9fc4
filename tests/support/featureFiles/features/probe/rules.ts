import { valueAt } from "../../../../../base/values";
import { enabledFeature } from "../../../../../policies/engine/enabledFeatures";
import { resourceRule } from "../../../../../policies/engine/rule";

export default [
  resourceRule(
    {
      name: "probe-names-are-allowed",
      description: "No resource has the name in `probe.forbidden`.",
      severity: "low",
      remediationSteps: "rename it.",
      thresholds: {},
    },
    ({ name }, _settings, report) => {
      if (name !== valueAt(enabledFeature("probe")?.own, "forbidden")) return;
      report({ subject: name, actual: "is forbidden", expected: "another name" });
    },
  ),
];
