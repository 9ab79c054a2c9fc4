import type { ResourceValidationPolicy, StackValidationPolicy } from "@pulumi/policy";
import { toleratedViolations } from "../../engine/rule";
import { violationText } from "../../engine/violation";

/** A rule that sees more than before must not stop a cluster that already runs. This rule has no exemptions. */
export const toleratedViolationsAreListed: ResourceValidationPolicy & StackValidationPolicy = {
  name: "tolerated-violations-are-listed",
  description:
    "Lists the violations that do not stop this run, for example because they are already deployed.",
  enforcementLevel: "advisory",
  severity: "high",
  remediationSteps: "follow the fix of each violation, or exempt it from the rule that it names.",
  configSchema: { properties: {} },
  validateResource: (resource) => {
    toleratedViolations.beginAt(resource);
  },
  validateStack: (_stack, report) => {
    for (const violation of toleratedViolations.take())
      report(violationText(violation), violation.urn);
  },
};
