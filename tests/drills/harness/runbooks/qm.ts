import { ProxmoxCluster } from "../../../../simulation/proxmox/cluster";
import { migrateVm } from "../../../../simulation/proxmox/migration";
import { stopVm } from "../../../../simulation/proxmox/vmPower";
import { deleteVm, getVm, updateVm } from "../../../../simulation/proxmox/vms";
import { Store } from "../../../../simulation/store";

/*
 * `node start.js tests/drills/harness/runbooks/qm.ts <lab directory> <command> <VM id> …`: replaces `qm` in drills. It has only
 * the commands of the runbooks.
 */

const [directory = "", command, id, ...rest] = process.argv.slice(2);
const cluster = new ProxmoxCluster(new Store(directory));
const vmId = Number(id);

if (command === "set" && rest[0] === "--net0") {
  const net = new URLSearchParams(rest[1]?.replaceAll(",", "&"));
  if (net.get("virtio") !== getVm(cluster, vmId).macAddress) {
    throw new Error("qm: another MAC address is not simulated");
  }
  const nic = { bridge: net.get("bridge") ?? "", vlanId: Number(net.get("tag")) || null };
  updateVm(cluster, vmId, { nics: [nic] });
} else if (command === "migrate") {
  migrateVm(cluster, vmId, rest[0] ?? "");
} else if (command === "stop") {
  stopVm(cluster, vmId);
} else if (command === "destroy") {
  deleteVm(cluster, vmId, { destroysUnreferencedDisks: false });
} else {
  throw new Error(`qm: unknown command: ${process.argv.slice(3).join(" ")}`);
}
