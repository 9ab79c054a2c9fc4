import { nameList } from "../../engine/nameList";
import { programRule } from "../../engine/rule";
import { checkSite } from "../../engine/sitePlacement";

/** Storage on a VPS is small, and Hetzner volumes cost every month. */
export const heavyServicesStayAtHome = programRule(
  {
    name: "heavy-services-stay-at-home",
    description: "Services with much data run at home.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "set the node selector `hybrid.cluster/site: home`.",
    thresholds: {
      namespaces: nameList("Namespaces whose workloads should run at home."),
    },
  },
  (program, { namespaces }, report) => {
    checkSite(program, "home", namespaces, report);
  },
);
