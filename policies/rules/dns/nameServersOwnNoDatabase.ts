import type { ResourceValidationArgs } from "@pulumi/policy";
import { powerDnsSettings } from "../../read/powerDns";
import { releaseRule } from "../../engine/releaseRule";
import type { Report } from "../../engine/rule";
import { isNameServer } from "../../engine/sitePlacement";
import { collectUnknowns } from "../../engine/unknown";
import { elementReaders, valueAt } from "../../../base/values";
import { eachWorkload, type Workload } from "../../read/workloads";

function checkVolumes({ subject, podSpec, claims }: Workload, report: Report): void {
  const claimed = elementReaders(valueAt(podSpec, "volumes")).filter(
    (read) => valueAt(read(), "persistentVolumeClaim") !== undefined,
  );
  if (claimed.length + claims().length === 0) return;
  report({ subject, actual: "has a volume of its own", expected: "its data in Galera alone" });
}

function checkBackend(resource: ResourceValidationArgs, report: Report): void {
  for (const { subject, settings } of powerDnsSettings(resource)) {
    const launch = settings.get("launch");
    if (launch === undefined || launch === "gmysql") continue;
    report({ subject: subject(), actual: `launch is ${launch}`, expected: "gmysql" });
  }
}

/** A name server with its own data answers with old records after a change in Galera. */
export const nameServersOwnNoDatabase = releaseRule(
  {
    name: "name-servers-own-no-database",
    description: "PowerDNS has no volumes, and Galera is its only database.",
    severity: "high",
    noAdmissionPolicy: "Admission refuses nothing in the namespace `dns`.",
    remediationSteps:
      "use a Deployment without claims, and `launch=gmysql` with the Service of Galera.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    collectUnknowns([
      () => {
        eachWorkload(resource, (workload) => {
          if (!isNameServer(workload)) return;
          const { subject, kind } = workload;
          // Jobs use the tools of the image.
          if (kind !== "Deployment" && kind !== "Job" && kind !== "CronJob") {
            report({ subject, actual: `is a ${kind}`, expected: "a Deployment" });
          }
          checkVolumes(workload, report);
        });
      },
      () => {
        checkBackend(resource, report);
      },
    ]);
  },
);
