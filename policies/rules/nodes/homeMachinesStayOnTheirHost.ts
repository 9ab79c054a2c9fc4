import { isNodeMachine } from "../../read/ancestry";
import { declaresPciDevice } from "../../read/pciDevices";
import { programRule } from "../../engine/rule";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { collectUnknowns } from "../../engine/unknown";
import { formatJson, toText } from "../../../base/values";

const wanted = { deleteUnreferencedDisksOnDestroy: false, onBoot: true };

/**
 * High availability moves a VM away from its GPU and its local disks. The program's own HA resources are for VMs
 * without a GPU on shared datastores. A VM that deletes unreferenced disks
 * deletes the volumes of the cluster.
 */
export const homeMachinesStayOnTheirHost = programRule(
  {
    name: "home-machines-stay-on-their-host",
    description:
      "Proxmox may move a node's VM only if `sites.home.proxmox.ha` is set and the VM has no GPU. Deleting a VM keeps the cluster's volumes.",
    severity: "high",
    noAdmissionPolicy: "VMs are not Kubernetes objects.",
    remediationSteps:
      "remove your high availability resource, and set `sites.home.proxmox.ha` instead; set `deleteUnreferencedDisksOnDestroy: false` and `onBoot: true` on the VM.",
    thresholds: {},
  },
  ({ inputs }, _settings, report) => {
    const machines = inputs.filter(
      (resource) => resource.type === resourceType.homeVm && isNodeMachine(resource),
    );
    collectUnknowns([
      ...inputs
        .filter(({ type }) => /^proxmoxve:.*:Haresource/i.test(type))
        .map((resource) => () => {
          const { type, name, urn, props } = resource;
          const id = toText(props["resourceId"]);
          const moved = machines.find((vm) => id === `vm:${toText(vm.props["vmId"])}`);
          if (moved === undefined) return;
          const isOwn = isNodeMachine(resource) && name === moved.name;
          if (isOwn && !declaresPciDevice(moved)) return;
          const actual = `moves VM '${moved.name}' between hosts`;
          report({ subject: `'${name}' (${type})`, actual, expected: "no node", urn });
        }),
      ...machines.flatMap(({ name, urn, props }) =>
        Object.entries(wanted).map(([key, expected]) => () => {
          const value: unknown = props[key];
          if (value === expected) return;
          const actual = `${key} is ${formatJson(value)}`;
          report({ subject: `VM '${name}'`, actual, expected: String(expected), urn });
        }),
      ),
    ]);
  },
);
