import * as proxmox from "@bpg/pulumi-proxmoxve";
import * as pulumi from "@pulumi/pulumi";
import { prefixLengthOf } from "../../../base/cidr";
import { isHaManaged } from "../../../config/model/nodes/proxmoxHosts";
import { hostOf } from "../../../config/model/nodes/topology";
import { replacedNode } from "../../../config/run/replaceRun";
import type { HomeNodeSettings, Settings } from "../../../config/sections/settings";
import {
  addedNetworkCards,
  rejectRemovedHardware,
  undeclaredHardware,
  withAddedPciDevices,
} from "./addedHardware";
import { highAvailability } from "./highAvailability";
import type { Machine, MachineOptions } from "./machine";
import { listVms, rejectStaleHost } from "./movedVms";
import { rejectSharedIommuGroup } from "./sharedIommuGroup";
import { systemDiskError, systemDiskInterface } from "./systemDisk";
import { rejectUnreadVm } from "./unsafeUpdates";

/** Settings that all home VMs of a cluster share. */
export interface ProxmoxMachineArgs {
  readonly clusterName: string;
  readonly home: Settings["sites"]["home"];
  /** Volume id of the Talos disk image. */
  readonly imageId: pulumi.Input<string>;
}

const gpuMappingName = ({ name }: HomeNodeSettings): string => `${name}-gpu`;

/** Mapping of the GPU. API tokens can only pass through mapped PCI devices. */
function gpuMapping(
  node: HomeNodeSettings,
  gpu: NonNullable<HomeNodeSettings["gpu"]>,
  proxmoxNode: string,
  opts: pulumi.CustomResourceOptions,
): proxmox.hardware.mapping.Pci {
  const { pciPath, deviceId, subsystemId, iommuGroup } = gpu;
  return new proxmox.hardware.mapping.Pci(
    gpuMappingName(node),
    {
      name: gpuMappingName(node),
      maps: [{ id: deviceId, subsystemId, iommuGroup, node: proxmoxNode, path: pciPath }],
    },
    opts,
  );
}

/** Creates a Proxmox VM through the API alone, without SSH. cloud-init sets its address. */
export function proxmoxMachine(
  node: HomeNodeSettings,
  args: ProxmoxMachineArgs,
  parent: pulumi.Resource,
  opts: MachineOptions,
): Machine {
  const { clusterName, home, imageId } = args;
  const { bridge, vlanId, diskDatastore, endpoint } = home.proxmox;
  const proxmoxNode = hostOf(node, { home });
  const { gpu } = node;
  const gpuChecks = gpu
    ? [rejectSharedIommuGroup(node.name, { gpu, host: proxmoxNode, endpoint }, parent)]
    : [];
  // A changed mapping gives the VM another card at its next start.
  const mappingHooks = { beforeCreate: gpuChecks, beforeUpdate: gpuChecks };
  const mapping = gpu && gpuMapping(node, gpu, proxmoxNode, { parent, hooks: mappingHooks });
  const vm = new proxmox.VmLegacy(
    node.name,
    {
      name: node.name,
      vmId: node.vmId,
      nodeName: proxmoxNode,
      description: `Talos ${node.role} of ${clusterName}`,
      tags: [clusterName, node.role, "talos"].sort(),
      operatingSystem: { type: "l26" },
      bios: "ovmf",
      machine: "q35",
      efiDisk: { datastoreId: diskDatastore, type: "4m", preEnrolledKeys: false },
      cpu: { cores: node.cores, type: "host" },
      memory: { dedicated: node.memoryMiB, floating: 0 },
      // The "single" variant of this controller hangs Talos.
      scsiHardware: "virtio-scsi-pci",
      disks: [
        {
          interface: systemDiskInterface,
          datastoreId: diskDatastore,
          importFrom: imageId,
          size: node.systemDiskGiB,
          discard: "on",
          ssd: true,
          // VM backups delay disk writes, which etcd does not tolerate.
          backup: false,
        },
      ],
      // The default is the host's drive, which needs the privilege Sys.Console on `/`.
      cdrom: { fileId: "none" },
      networkDevices: addedNetworkCards(node).then((added) => [
        { bridge, model: "virtio", firewall: false, ...(vlanId === undefined ? {} : { vlanId }) },
        ...added,
      ]),
      initialization: {
        datastoreId: diskDatastore,
        type: "nocloud",
        ipConfigs: [
          {
            ipv4: {
              address: `${node.address}/${prefixLengthOf(home.lanCidr)}`,
              gateway: home.gateway,
            },
          },
        ],
        dns: { servers: [...home.nameservers] },
      },
      ...(mapping && {
        hostpcis: mapping.name.apply((name) =>
          withAddedPciDevices(node, { mapping: name, pcie: true, rombar: true }),
        ),
      }),
      // The agent starts after Talos is configured, so the creation must not wait for it.
      agent: { enabled: true, waitForIp: { disabled: true } },
      onBoot: true,
      started: true,
      stopOnDestroy: true,
      // Only the owner restarts VMs: a GPU may not work after a restart.
      rebootAfterUpdate: false,
      // The CSI driver attaches disks of volumes to this VM.
      deleteUnreferencedDisksOnDestroy: false,
    },
    {
      ...opts,
      parent,
      hooks: {
        ...opts.hooks,
        ...(gpu && { beforeCreate: [...gpuChecks, ...(opts.hooks?.beforeCreate ?? [])] }),
        // Before the gate waits for the control planes.
        beforeUpdate: [
          rejectStaleHost(node.name, () => listVms(clusterName, endpoint, parent)),
          rejectUnreadVm(node.name),
          rejectRemovedHardware(node.name, node.gpu && gpuMappingName(node)),
          ...(opts.hooks?.beforeUpdate ?? []),
        ],
      },
      protect: node.role === "controlplane" || node.gpu !== undefined || node.localPathGiB > 0,
      // VM id and address are unique.
      deleteBeforeReplace: true,
      // The CSI driver attaches disks. Neither a new image nor a move to another host may replace the VM.
      // A node gets or loses its GPU only with a new VM.
      ignoreChanges: ["disks", "nodeName", ...undeclaredHardware, ...(mapping ? [] : ["hostpcis"])],
    },
  );
  // For a disk that only this run's refresh has found. An error in an update would stop it halfway.
  if (pulumi.runtime.isDryRun() && replacedNode() === undefined) {
    pulumi.all([vm.disks, vm.started]).apply(([disks, isStarted]) => {
      // A killed run can leave a stopped VM with the size of its image, which `hybrid recover` replaces.
      if (isStarted === false) return;
      const message = systemDiskError(node, diskDatastore, disks, pulumi.getStack());
      if (message === undefined) return;
      // The SDK prints the stack trace of an error in `apply`.
      throw Object.assign(new pulumi.RunError(message), { stack: message });
    });
  }
  // A new VM can have the same id, but Proxmox generates a new MAC address.
  const identity = vm.networkDevices.apply((devices) => devices[0]?.macAddress ?? "");
  const machine = { resource: vm, address: pulumi.output(node.address), identity };
  if (isHaManaged(node, home.proxmox)) highAvailability(node, proxmoxNode, machine, parent);
  return machine;
}
