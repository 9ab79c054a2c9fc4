import { nameList } from "../../engine/nameList";
import { eachClass, knownProvisioners } from "../../read/programClaims";
import { objectRule } from "../../engine/contentRule";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson } from "../../../config/base/values";

/** Drivers that write every block to several nodes. */
const replicating = /longhorn|rook|ceph|linstor|openebs|mayastor|glusterfs/i;

/**
 * A volume with a replica on each site waits for the other site at every write. A volume that is created
 * before its pod has a node may be on the wrong site.
 */
export const storageStaysOnOneSite = objectRule(
  {
    name: "storage-stays-on-one-site",
    description:
      "No storage class replicates volumes over both sites, or creates them before their pod has a node.",
    severity: "high",
    remediationSteps:
      "use a provisioner of the cluster's classes and `volumeBindingMode: WaitForFirstConsumer`.",
    thresholds: {
      provisioners: nameList("Provisioners that may be used.", ...knownProvisioners),
    },
  },
  (resource, { provisioners }, report) => {
    eachClass(resource, (made) => {
      collectUnknowns([
        () => {
          const { provisioner } = made;
          if (provisioners.includes(String(provisioner))) return;
          if (!replicating.test(String(provisioner))) return;
          const { subject } = made;
          const actual = `provisioner is ${formatJson(provisioner)}`;
          report({ subject, actual, expected: provisioners.join(", ") });
        },
        () => {
          const { bindingMode, provisioner } = made;
          if (bindingMode === "WaitForFirstConsumer") return;
          // Volumes of a network file system are the same for every node.
          if (!knownProvisioners.includes(String(provisioner))) return;
          const { subject } = made;
          const actual = `volumeBindingMode is ${formatJson(bindingMode)}`;
          report({ subject, actual, expected: "WaitForFirstConsumer" });
        },
      ]);
    });
  },
);
