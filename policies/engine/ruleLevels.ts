import type { Policy } from "@pulumi/policy";
import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";
import { goesOnAfterFindings } from "../../config/base/pulumi/repairRun";

/** By the name of a rule, whether its settings make it advisory. */
const configured = new Map<string, boolean>();

/**
 * Reads the level of each rule, which the SDK does not tell the rule. In a repair or an upgrade, it makes every rule
 * advisory. It changes the engine's request, because only that has the final levels: `--policy-pack-config` overrides
 * what the pack declares.
 */
export function controlRuleLevels(): void {
  const method = AnalyzerService.configure;
  const deserialize = method.requestDeserialize;
  method.requestDeserialize = (bytes) => {
    const request = deserialize(bytes);
    configured.clear();
    request.getPolicyconfigMap().forEach((config, rule) => {
      const level = config.getEnforcementlevel();
      configured.set(rule, level === EnforcementLevel.ADVISORY);
      if (goesOnAfterFindings() && level !== EnforcementLevel.DISABLED)
        config.setEnforcementlevel(EnforcementLevel.ADVISORY);
    });
    return request;
  };
}

/** Whether a deployment goes on after a finding of the rule. */
export const isAdvisory = ({
  name,
  enforcementLevel,
}: Pick<Policy, "name" | "enforcementLevel">): boolean =>
  configured.get(name) ?? enforcementLevel === "advisory";
