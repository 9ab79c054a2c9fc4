import type { Policies } from "@pulumi/policy";
import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { AnalyzeRequest, AnalyzerResourceOptions } from "@pulumi/pulumi/proto/analyzer_pb";
import { Struct } from "google-protobuf/google/protobuf/struct_pb";
import { isTestedSdk } from "../../tools/loader/testedSdk.js";

/**
 * The engine sends each resource twice: for remediation, then for validation. If no rule remediates, the
 * SDK does not need to decode the first request.
 */
export function skipRemediation(rules: Policies): void {
  if (!isTestedSdk() || rules.some((rule) => "remediateResource" in rule)) return;
  const empty = new AnalyzeRequest()
    .setOptions(new AnalyzerResourceOptions())
    .setProperties(new Struct());
  AnalyzerService.remediate.requestDeserialize = () => empty;
}
