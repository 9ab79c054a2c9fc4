import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { type AnalyzeDiagnostic, EnforcementLevel } from "@pulumi/pulumi/proto/analyzer_pb";
import { goesOnAfterFindings } from "../../config/base/pulumi/repairRun";
import { reportFact } from "../../config/base/pulumi/runFacts";

/** Makes a refusal an advisory, and tells the command that a deployment would have stopped. */
function passOn(diagnostic: AnalyzeDiagnostic): void {
  if (diagnostic.getEnforcementlevel() !== EnforcementLevel.MANDATORY) return;
  diagnostic.setEnforcementlevel(EnforcementLevel.ADVISORY);
  // The SDK puts the description of the rule into the first line.
  const [, violation = ""] = diagnostic.getMessage().split("\n");
  const [subject] = violation.split(": ");
  reportFact({ finding: `${diagnostic.getPolicyname()}: ${subject}` });
}

/**
 * No rule stops a repair or an upgrade. This changes the pack's responses to the engine, because only they have the
 * findings of all rules with their final level: `--policy-pack-config` overrides the levels that the pack declares.
 */
export function letRepairsGoOn(): void {
  if (!goesOnAfterFindings()) return;
  for (const method of [AnalyzerService.analyze, AnalyzerService.analyzeStack]) {
    const serialize = method.responseSerialize;
    method.responseSerialize = (response) => {
      response.getDiagnosticsList().forEach(passOn);
      return serialize(response);
    };
  }
}
