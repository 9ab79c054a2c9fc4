import { AnalyzerService } from "@pulumi/pulumi/proto/analyzer_grpc_pb";
import { AnalyzeRequest } from "@pulumi/pulumi/proto/analyzer_pb";
import { skipRemediation } from "../../policies/engine/skipRemediation";

it("decodes requests for remediation only if a rule remediates, and always those for validation", () => {
  const bytes = Buffer.from(new AnalyzeRequest().setName("server").serializeBinary());
  const { remediate, analyze } = AnalyzerService;
  const decoded = (): readonly string[] =>
    [remediate, analyze].map((method) => method.requestDeserialize(bytes).getName());
  const rule = { name: "rule", description: "A rule.", validateResource: () => undefined };
  skipRemediation([rule, { ...rule, remediateResource: () => undefined }]);
  expect(decoded()).toEqual(["server", "server"]);
  skipRemediation([rule]);
  expect(decoded()).toEqual(["", "server"]);
});
