import { nameList } from "../../engine/nameList";
import { programRule } from "../../engine/rule";
import { checkSite } from "../../engine/sitePlacement";

/** Name servers, certificates and secrets must work while home is offline. */
export const criticalServicesStayOnVps = programRule(
  {
    name: "critical-services-stay-on-vps",
    description:
      "Authoritative name servers and the operators of the cluster run on VPS nodes only.",
    severity: "critical",
    remediationSteps: "set the node selector `hybrid.cluster/site: vps`.",
    thresholds: {
      namespaces: nameList("Namespaces whose workloads must run on VPS nodes."),
    },
  },
  (program, { namespaces }, report) => {
    checkSite(program, "vps", namespaces, report);
  },
);
