import type { Policy } from "@pulumi/policy";
import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";

/** By the name of a rule, whether its settings make it advisory. */
const configured = new Map<string, boolean>();

/** The SDK does not tell a rule its level. This only reads a request of the engine's protocol. */
export function watchRuleLevels(): void {
  const method = AnalyzerService.configure;
  const deserialize = method.requestDeserialize;
  method.requestDeserialize = (bytes) => {
    const request = deserialize(bytes);
    configured.clear();
    request.getPolicyconfigMap().forEach((config, rule) => {
      configured.set(rule, config.getEnforcementlevel() === EnforcementLevel.ADVISORY);
    });
    return request;
  };
}

export const isAdvisory = ({
  name,
  enforcementLevel,
}: Pick<Policy, "name" | "enforcementLevel">): boolean =>
  configured.get(name) ?? enforcementLevel === "advisory";
