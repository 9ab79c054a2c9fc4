import { homeRegion } from "../../config/model/nodes/labels";
import type { MachineVendor } from "../machine";
import { setting } from "../settings";
import type { Store } from "../store";
import { ProxmoxCluster } from "./cluster";
import { runningHosts } from "./haManager";
import { homeNetworksSetting } from "./home";
import type { Vm, VmConfig } from "./objects";
import { machineIdOf } from "./vmPower";

/** A VM on another bridge or VLAN has lost the network of its address, unless the switch carries it there. */
function isDisconnected(store: Store, { config, firstNics = config.nics }: Vm): boolean {
  const connected = [...firstNics, ...setting<VmConfig["nics"]>(store, homeNetworksSetting, [])];
  return config.nics.some(
    (nic) => !connected.some((link) => link.bridge === nic.bridge && link.vlanId === nic.vlanId),
  );
}

export function proxmoxMachines(store: Store): MachineVendor {
  const cluster = new ProxmoxCluster(store);
  return {
    machines: () => {
      const hosts = runningHosts(cluster);
      const disks = cluster.all("volume").filter(({ attachedTo }) => attachedTo?.slot === "scsi0");
      return cluster.all("vm").map((vm) => {
        const { config, node, running, vmId } = vm;
        const { cores, memoryMiB } = running ?? config;
        return {
          id: machineIdOf(vm),
          site: "home",
          name: config.name,
          location: node,
          addresses: config.addresses,
          isPoweredOn: vm.status === "running" && hosts.includes(node),
          ...(isDisconnected(store, vm) && { isDisconnected: true }),
          cpuCount: cores,
          memoryMiB,
          diskMiB: (disks.find(({ attachedTo }) => attachedTo?.vmId === vmId)?.sizeGiB ?? 0) * 1024,
          gpuCount: running?.devices.length ?? 0,
          providerId: `proxmox://${homeRegion}/${vmId}`,
        };
      });
    },
    // The program does not enable the Proxmox firewall.
    firewallAllows: () => true,
  };
}
