import { nameList } from "../../engine/nameList";
import { contentRule } from "../../engine/contentRule";
import {
  anywhere,
  type Belonging,
  checkSite,
  isDriverOf,
  isInNamespace,
  isNameServer,
  takesPort,
} from "../../engine/sitePlacement";
import { coreSetting, entrySetting } from "../../engine/siteSetting";
import type { Workload } from "../../read/workloads";

/** Certificates and secrets must work without the other site. Resolvers reach name servers at the entry only. */
export const criticalServicesStayOnVps = contentRule(
  {
    name: "critical-services-stay-on-vps",
    description:
      "Operators run at the core site only, and authoritative name servers at the entry.",
    severity: "critical",
    remediationSteps: "set the node selector `hybrid.cluster/site` to that site.",
    thresholds: {
      coreSite: coreSetting,
      entrySite: entrySetting,
      namespaces: nameList("Namespaces whose workloads must run at the core site."),
      workloads: anywhere,
    },
  },
  (program, { coreSite, entrySite, namespaces, workloads }, report) => {
    const siteOf = (workload: Workload): string | undefined => {
      const placement = workload.isKnownByImage ? undefined : workload.placement;
      if (placement === "vps") return isDriverOf(workload, "vps") ? "vps" : coreSite;
      if (placement !== undefined) return undefined;
      if (isNameServer(workload)) {
        // The server without the port is the API of the zones, which the operators use.
        return coreSite === entrySite || takesPort(program, 53)(workload) ? entrySite : coreSite;
      }
      return isInNamespace(workload, namespaces) ? coreSite : undefined;
    };
    const belongingOf = (workload: Workload): Belonging | undefined => {
      const site = siteOf(workload);
      if (site !== undefined) return { site };
      return workload.placement === "vps" ? { site: coreSite, isNew: true } : undefined;
    };
    checkSite(program, belongingOf, workloads, report);
  },
);
