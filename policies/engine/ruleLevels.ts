import type { EnforcementLevel, Policy } from "@pulumi/policy";

/** By the name of a rule, the level that its settings give it. `watchRuleLevels` fills it. */
export const configuredLevels = new Map<string, EnforcementLevel>();

export const isAdvisory = ({
  name,
  enforcementLevel,
}: Pick<Policy, "name" | "enforcementLevel">): boolean =>
  (configuredLevels.get(name) ?? enforcementLevel) === "advisory";
