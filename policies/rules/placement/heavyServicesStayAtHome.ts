import type { ResourceValidationArgs } from "@pulumi/policy";
import { isOfPlatform } from "../../read/ancestry";
import { nameList } from "../../engine/nameList";
import { contentRule } from "../../engine/contentRule";
import { sum } from "../../../base/sum";
import {
  anywhere,
  type Belonging,
  checkSite,
  isInNamespace,
  possibleNodes,
} from "../../engine/sitePlacement";
import { siteSetting } from "../../engine/siteSetting";
import { volumesOf } from "../../read/volumes/workloadVolumes";
import type { Workload } from "../../read/workloads";
import type { Program } from "../../engine/rule";

/** The data of a workload in Hetzner volumes, and in local volumes that can be on a VPS. */
function gibOnVps(workload: Workload, resource: ResourceValidationArgs, program: Program): number {
  const countsLocalVolumes = (): boolean => {
    // The local volumes of the platform are those of a quorum.
    if (isOfPlatform(resource)) return false;
    return possibleNodes(workload, program).some(({ site }) => site === "vps");
  };
  const onVps = volumesOf(workload, program.inputs).filter(
    ({ place }) => place === "vps" || (place === "node" && countsLocalVolumes()),
  );
  return sum(onVps.map(({ gib }) => gib()));
}

/** Storage on a VPS is small, and Hetzner volumes cost every month. */
export const heavyServicesStayAtHome = contentRule(
  {
    name: "heavy-services-stay-at-home",
    description: "Services with much data run at home, if a home node runs workloads.",
    severity: "high",
    noAdmissionPolicy: "It needs the labels and taints of all nodes.",
    remediationSteps: "set the node selector `hybrid.cluster/site: home`.",
    thresholds: {
      bulkSite: siteSetting("The site for much data. With `vps`, the rule checks nothing.", "home"),
      namespaces: nameList("Namespaces whose workloads must run at home."),
      maximumVpsGib: {
        type: "number",
        minimum: 0,
        default: 20,
        description: "Most data of one workload on a VPS, in GiB, with all its replicas.",
      },
      workloads: anywhere,
    },
  },
  (program, { bulkSite, namespaces, maximumVpsGib, workloads }, report) => {
    if (bulkSite !== "home") return;
    const belongingOf = (
      workload: Workload,
      resource: ResourceValidationArgs,
    ): Belonging | undefined => {
      const { placement, isKnownByImage } = workload;
      const isFree = placement === undefined || isKnownByImage === true;
      if (isFree && isInNamespace(workload, namespaces)) return { site: "home" };
      if (placement === "home") return { site: "home" };
      // Other rules keep these at the core site.
      if (placement === "vps" || placement === "members") return undefined;
      // A job only visits the data of another workload.
      if (workload.kind.endsWith("Job")) return undefined;
      const gib = gibOnVps(workload, resource, program);
      if (gib <= maximumVpsGib) return undefined;
      const allowedBy = { maximumVpsGib: Math.ceil(gib) };
      const reason = `has ${Number(gib.toFixed(1))} GiB on a VPS`;
      return { site: "home", reason, allowedBy };
    };
    checkSite(program, belongingOf, workloads, report);
  },
);
