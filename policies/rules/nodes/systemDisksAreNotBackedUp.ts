import { isNodeMachine } from "../../read/ancestry";
import { resourceRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { checkEach } from "../../engine/unknown";
import { elementReaders, formatJson, valueAt } from "../../../base/values";

/** During a backup, each write waits for a copy of the old block, and etcd loses its leader. */
export const systemDisksAreNotBackedUp = resourceRule(
  {
    name: "system-disks-are-not-backed-up",
    description:
      "Proxmox does not back up the disks of nodes, because such a backup delays the writes of etcd.",
    severity: "high",
    noAdmissionPolicy: "VMs are not Kubernetes objects.",
    remediationSteps: "set `backup: false` on every disk of the VM.",
    thresholds: {},
  },
  (resource, _settings, report) => {
    const { type, name, props } = resource;
    if (type !== resourceType.homeVm || !isNodeMachine(resource)) return;
    checkEach(elementReaders(props["disks"]), (read) => {
      const disk = read();
      const backup = valueAt(disk, "backup");
      if (backup === false) return;
      const place = String(valueAt(disk, "interface"));
      const actual = `disk ${place} has backup ${formatJson(backup)}`;
      report({ subject: `VM '${name}'`, actual, expected: "false" });
    });
  },
);
