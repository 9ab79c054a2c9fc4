import { type MachineDocument, machineDocuments } from "../../read/machineDocuments";
import { resourceRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { isRecord } from "../../../base/values";

/** Device names that the kernel gives in the order of detection. */
const passingName = /\/dev\/(?:[hsv]d[a-z]|xvd[a-z]|nvme\d)/;

/** The only setting that may use such a name: it applies once, while the machine has one disk. */
const installDisk = "machine.install.disk";

/** Paths of the values that contain such a name. */
function passingNames(value: unknown, path: readonly string[] = []): readonly string[] {
  if (typeof value === "string") {
    const at = path.join(".");
    return passingName.test(value) && at !== installDisk ? [at] : [];
  }
  if (!Array.isArray(value) && !isRecord(value)) return [];
  return Object.entries(value).flatMap(([key, child]) => passingNames(child, [...path, key]));
}

const placeIn = ({ kind }: MachineDocument, at: string): string =>
  typeof kind === "string" ? `${kind}.${at}` : at;

/** Device names change when a disk is missing. Then a node mounts the wrong disk, or none. */
export const disksAreNamedLastingly = resourceRule(
  {
    name: "disks-are-named-lastingly",
    description: "No node selects a disk by a device name such as /dev/sdb.",
    severity: "critical",
    noAdmissionPolicy: "Machine configs are not Kubernetes objects.",
    remediationSteps:
      "select the disk by `system_disk`, its serial number, its size or a path of /dev/disk/by-id.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    if (resource.type !== resourceType.configurationApply) return;
    const { documents, requireAll } = machineDocuments(resource);
    for (const document of documents) {
      for (const at of passingNames(document)) {
        report({
          subject: `node '${resource.name}'`,
          actual: `${placeIn(document, at)} uses a device name that can change`,
          expected: "a stable name",
        });
      }
    }
    requireAll();
  },
);
