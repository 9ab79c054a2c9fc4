import { nameList } from "../../engine/nameList";
import { eachClass, knownProvisioners, type MadeClass } from "../../read/programClaims";
import { objectRule } from "../../engine/contentRule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson } from "../../../base/values";
import type { Report } from "../../engine/rule";

/** Drivers that write every block to several nodes. */
const replicating = /longhorn|rook|ceph|linstor|openebs|mayastor|glusterfs/i;

function checkReplication(
  storageClass: MadeClass,
  allowed: readonly string[],
  report: Report,
): void {
  const { provisioner } = storageClass;
  if (allowed.includes(String(provisioner)) || !replicating.test(String(provisioner))) return;
  const actual = `provisioner is ${formatJson(provisioner)}`;
  report({ subject: storageClass.subject, actual, expected: allowed.join(", ") });
}

function checkBindingMode(storageClass: MadeClass, report: Report): void {
  const { bindingMode, provisioner } = storageClass;
  if (bindingMode === "WaitForFirstConsumer") return;
  // Volumes of a network file system are the same for every node.
  if (!knownProvisioners.includes(String(provisioner))) return;
  const actual = `volumeBindingMode is ${formatJson(bindingMode)}`;
  report({ subject: storageClass.subject, actual, expected: "WaitForFirstConsumer" });
}

/**
 * A volume with a replica on each site waits for the other site at every write. A volume that is created
 * before its pod has a node may be on the wrong site.
 */
export const storageStaysOnOneSite = objectRule(
  {
    name: "storage-stays-on-one-site",
    description:
      "No storage class replicates a volume across both sites, or creates a volume before its pod has a node.",
    severity: "high",
    remediationSteps:
      "use a provisioner of the cluster's classes and `volumeBindingMode: WaitForFirstConsumer`.",
    thresholds: {
      provisioners: nameList("Provisioners that may be used.", ...knownProvisioners),
    },
  },
  (resource, { provisioners }, report) => {
    eachClass(resource, (storageClass) => {
      collectUnknowns([
        () => {
          checkReplication(storageClass, provisioners, report);
        },
        () => {
          checkBindingMode(storageClass, report);
        },
      ]);
    });
  },
);
