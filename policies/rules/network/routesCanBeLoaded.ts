import { resourceRule } from "../../engine/rule";
import { routeFaults } from "../../read/routeFaults";

export const routesCanBeLoaded = resourceRule(
  {
    name: "routes-can-be-loaded",
    description: "No route has a value that makes Envoy reject the routes of all host names.",
    severity: "critical",
    remediationSteps: "change or remove it, or the Gateway rejects the routes of all host names.",
    thresholds: {},
  },
  routeFaults("now"),
);
