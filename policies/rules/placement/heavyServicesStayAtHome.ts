import { nameList } from "../../engine/nameList";
import { programRule } from "../../engine/rule";
import { checkSite, isInNamespace } from "../../engine/sitePlacement";
import { siteSetting } from "../../engine/siteSetting";
import type { Workload } from "../../read/workloads";

/** Storage on a VPS is small, and Hetzner volumes cost every month. */
export const heavyServicesStayAtHome = programRule(
  {
    name: "heavy-services-stay-at-home",
    description: "Services with much data run at home, if a home node runs workloads.",
    severity: "high",
    enforcementLevel: "advisory",
    remediationSteps: "set the node selector `hybrid.cluster/site: home`.",
    thresholds: {
      bulkSite: siteSetting("The site for much data. With `vps`, the rule checks nothing.", "home"),
      namespaces: nameList("Namespaces whose workloads should run at home."),
    },
  },
  (program, { bulkSite, namespaces }, report) => {
    if (bulkSite !== "home") return;
    const isHeavy = (workload: Workload): boolean =>
      workload.placement === undefined
        ? isInNamespace(workload, namespaces)
        : workload.placement === "home";
    checkSite(program, (workload) => (isHeavy(workload) ? "home" : undefined), report);
  },
);
