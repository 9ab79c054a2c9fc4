import { logPower } from "../powerLog";
import { VendorError } from "../vendorError";
import type { ProxmoxCluster } from "./cluster";
import { canAccess, defaultCores, getHost, proxmoxError } from "./home";
import { deviceAddress } from "./hostObjects";
import type { Vm } from "./objects";
import { checkPrivileges } from "./permissions";
import { getVm } from "./vms";
import { disksOf } from "./volumes";

/** `Machine.id` of a VM. */
export const machineIdOf = ({ node, firstNode = node, vmId, generation }: Vm): string =>
  `proxmox/${firstNode}/${vmId}#${generation}`;

/** Resources that a VM uses from its start. @throws VendorError if they are missing or in use */
export function reserveResources(
  cluster: ProxmoxCluster,
  { node, vmId, config }: Vm,
): Vm["running"] {
  const host = getHost(cluster.store, node);
  for (const { bridge } of config.nics) {
    if (!host.bridges.includes(bridge)) {
      throw proxmoxError(500, `bridge '${bridge}' does not exist`);
    }
  }
  const others = cluster.all("vm").filter((vm) => vm.node === node && vm.vmId !== vmId);
  const devices = config.mappings.map((name) => deviceAddress(cluster, host, name));
  for (const device of devices) {
    const user = others.find(({ running }) => running?.devices.includes(device));
    if (user === undefined) continue;
    throw proxmoxError(500, `PCI device '${device}' already in use by VMID '${user.vmId}'`);
  }
  const { cores, memoryMiB } = config;
  const hostCores = host.cores ?? defaultCores;
  if (cores > hostCores)
    throw proxmoxError(500, `MAX ${hostCores} vcpus allowed per VM on this node`);
  const free = others.reduce(
    (left, { running }) => left - (running?.memoryMiB ?? 0),
    host.memoryMiB,
  );
  if (memoryMiB <= free) return { cores, memoryMiB, devices };
  throw proxmoxError(
    500,
    `start failed: QEMU exited with code 1 - cannot set up guest memory 'pc.ram': Cannot allocate ` +
      `memory (${memoryMiB} MiB wanted, ${free} of ${host.memoryMiB} MiB free)`,
  );
}

function setPower(cluster: ProxmoxCluster, vmId: number, power: "off" | "on"): Vm {
  const { node } = getVm(cluster, vmId);
  const [operation, type] =
    power === "on" ? (["start_vm", "qmstart"] as const) : (["stop_vm", "qmstop"] as const);
  const check = (): void => {
    checkPrivileges(cluster, `/vms/${vmId}`, "VM.PowerMgmt");
  };
  return cluster.task(operation, [type, `${vmId}`, node], check, () => {
    const vm = getVm(cluster, vmId);
    const status = power === "on" ? "running" : "stopped";
    if (vm.status === status) return vm;
    const missing = disksOf(cluster, vmId).find((disk) => !canAccess(cluster.store, node, disk));
    if (power === "on" && missing !== undefined) {
      throw proxmoxError(500, `volume '${missing.id}' does not exist`);
    }
    const running = power === "on" ? reserveResources(cluster, vm) : null;
    const changed: Vm = { ...vm, status, running };
    const { name } = vm.config;
    logPower(cluster.store, { machine: machineIdOf(vm), name, power, reason: type });
    cluster.objects("vm").put(`${vmId}`, changed);
    return changed;
  });
}

export const startVm = (cluster: ProxmoxCluster, vmId: number): Vm => setPower(cluster, vmId, "on");
export const stopVm = (cluster: ProxmoxCluster, vmId: number): Vm => setPower(cluster, vmId, "off");

/** Applies the pending settings. The start is a task of its own: if it fails, the VM stays off, and the reboot succeeds. */
export function rebootVm(cluster: ProxmoxCluster, vmId: number): void {
  if (getVm(cluster, vmId).status !== "running") throw proxmoxError(500, `VM ${vmId} not running`);
  stopVm(cluster, vmId);
  try {
    startVm(cluster, vmId);
  } catch (error) {
    if (!(error instanceof VendorError)) throw error;
  }
}
