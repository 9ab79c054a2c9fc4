import type { Policies, Policy } from "@pulumi/policy";
import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";
import { programInputs } from "./program";

/** By the name of a rule, the level that its settings give it. */
const configured = new Map<string, EnforcementLevel>();

/** Nothing violates these rules. A pack can only print by a violation, which no setting may make a refusal. */
const informational = ["monthly-cost-is-shown", "unchecked-values-are-listed"];

const isEnabled = ({ name }: Policy): boolean => configured.get(name) !== EnforcementLevel.DISABLED;

/** Only a rule on single resources gets their inputs. The first rule collects them, in case all such rules are disabled. */
function keepCollectingInputs(rules: Policies): void {
  const first = rules.find(isEnabled);
  if (first === undefined) return;
  const validations = "validateResource" in first ? [first.validateResource ?? []].flat() : [];
  Object.assign(first, {
    validateResource: [programInputs.note.bind(programInputs), ...validations],
  });
}

/** The SDK does not tell a rule its level. Only the engine's request has the final one, with that of `all`. */
export function watchRuleLevels(rules: Policies): void {
  const method = AnalyzerService.configure;
  const deserialize = method.requestDeserialize;
  method.requestDeserialize = (bytes) => {
    const request = deserialize(bytes);
    configured.clear();
    request.getPolicyconfigMap().forEach((config, rule) => {
      const prints = config.getEnforcementlevel() !== EnforcementLevel.DISABLED;
      if (prints && informational.includes(rule))
        config.setEnforcementlevel(EnforcementLevel.ADVISORY);
      configured.set(rule, config.getEnforcementlevel());
    });
    keepCollectingInputs(rules);
    return request;
  };
}

export function isAdvisory({
  name,
  enforcementLevel,
}: Pick<Policy, "name" | "enforcementLevel">): boolean {
  const level = configured.get(name);
  if (level === undefined) return enforcementLevel === "advisory";
  return level === EnforcementLevel.ADVISORY;
}
