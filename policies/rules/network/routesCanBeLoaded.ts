import { resourceRule } from "../../engine/rule";
import { routeFaults } from "../../read/routeFaults";

export const routesCanBeLoaded = resourceRule(
  {
    name: "routes-can-be-loaded",
    description: "No route has a value that makes Envoy reject the routes of all host names.",
    severity: "critical",
    noAdmissionPolicy:
      "Envoy's verdict also depends on the Services and on the other routes. Tenants have stricter policies, with the same cases.",
    remediationSteps: "change or remove it, or the Gateway rejects the routes of all host names.",
    thresholds: {},
  },
  routeFaults("now"),
);
