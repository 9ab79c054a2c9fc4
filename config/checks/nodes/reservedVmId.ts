import { type JsonObject, valueAt } from "../../../base/json";
import { resourceType } from "../../../base/pulumi/resourceTypes";
import { placeholder, settingFix } from "../../problems/fix";
import { csiGuestId } from "../../model/nodes/proxmoxHosts";
import { type Check, homeNodesOf } from "../common/check";

const isCreated = (resource: JsonObject): boolean =>
  resource["type"] === resourceType.homeVm && valueAt(resource, "inputs", "vmId") === csiGuestId;

/** Rejects the creation of the VM that would own the disks of all volumes. */
export const reservedVmId: Check = (settings) =>
  homeNodesOf(settings)
    .filter(({ node }) => node.vmId === csiGuestId)
    .map(({ path }) => ({
      path: `${path}.vmId`,
      message: `expected another ID than that of the disks of Proxmox CSI, got ${csiGuestId}; Proxmox would delete volumes with this VM`,
      ...settingFix(`${path}.vmId`, placeholder("unused VM id")),
      finding: { name: "vm-ids-are-not-reserved", isCreated },
    }));
