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
      "Operators run only at the core site. Authoritative name servers run only at the site of the ingress nodes.",
    severity: "critical",
    noAdmissionPolicy: "It needs the labels and taints of all nodes.",
    remediationSteps: "set the node selector `hybrid.cluster/site` to that site.",
    thresholds: {
      coreSite: coreSetting,
      entrySite: entrySetting,
      namespaces: nameList("Namespaces whose workloads must run at the core site."),
      workloads: anywhere,
    },
  },
  (program, { coreSite, entrySite, namespaces, workloads }, report) => {
    const siteOfNameServer = (workload: Workload): string => {
      if (coreSite === entrySite) return entrySite;
      // The server without the port is the API of the zones, which the operators use.
      return takesPort(program, 53)(workload) ? entrySite : coreSite;
    };
    const belongingOf = (workload: Workload): Belonging | undefined => {
      const { placement, isKnownByImage } = workload;
      const isPlacedByCatalogue = placement !== undefined && !isKnownByImage;
      if (isPlacedByCatalogue) {
        if (placement !== "vps") return undefined;
        return { site: isDriverOf(workload, "vps") ? "vps" : coreSite };
      }
      if (isNameServer(workload)) return { site: siteOfNameServer(workload) };
      if (isInNamespace(workload, namespaces)) return { site: coreSite };
      return placement === "vps" ? { site: coreSite } : undefined;
    };
    checkSite(program, belongingOf, workloads, report);
  },
);
