import type { ResourceValidationPolicy, StackValidationPolicy } from "@pulumi/policy";
import { expiredExemptions } from "../../engine/exemptions";
import type { RuleTexts } from "../../engine/rule";
import { takeUnknownNames } from "../../engine/unknownSettings";
import { violationText } from "../../engine/violation";

const remediationSteps = "correct the violation and remove the exemption, or set a later day.";

/** Settings without an effect go unnoticed otherwise. This rule has no exemptions. */
export const exemptionsAreCurrent: ResourceValidationPolicy &
  StackValidationPolicy &
  Pick<RuleTexts<never>, "noAdmissionPolicy"> = {
  name: "exemptions-are-current",
  description: "No exemption has expired, and every setting of the pack has an effect.",
  enforcementLevel: "mandatory",
  severity: "high",
  noAdmissionPolicy: "It reads the settings of the pack.",
  remediationSteps,
  configSchema: { properties: {} },
  validateResource: (resource) => {
    expiredExemptions.beginAt(resource);
  },
  validateStack: (_stack, report) => {
    for (const { rule, resource, expires, reason } of expiredExemptions.take()) {
      const problem = `exemption of ${resource} from ${rule}: expired on ${expires} (reason: ${reason}), expected a later day`;
      report(violationText({ problem, fix: remediationSteps }));
    }
    for (const { what, fix } of takeUnknownNames()) {
      const problem = `${what}: does not exist, expected a name of policies/README.md`;
      report(violationText({ problem, fix: `${fix}.` }));
    }
  },
};
