import { resourceRule } from "../../engine/rule";
import { routeFaults } from "../../read/routeFaults";

export const routesStayLoadable = resourceRule(
  {
    name: "routes-stay-loadable",
    description:
      "No route has a value that Envoy may reject later, for example after a Service is deleted.",
    severity: "medium",
    enforcementLevel: "advisory",
    remediationSteps:
      "compare it with docs/pulumi/custom-code.md#routes: Envoy may reject all routes.",
    thresholds: {},
  },
  routeFaults("possibly"),
);
