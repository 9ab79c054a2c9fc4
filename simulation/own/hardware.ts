import { prefixLengthOf } from "../../base/cidr";
import type { NodeConfiguration } from "../talos/configuration";
import { deviceOf, mountsOf } from "./disks";
import { type OwnMachine, systemDiskOf, uuidOf } from "./machines";

/** Specs by the id of their resource. */
export type Specs = Readonly<Record<string, object | string>>;

const link = (permanentAddr: string, linkState: boolean): object => ({
  type: "ether",
  kind: "",
  driver: "igc",
  permanentAddr,
  linkState,
});

const discoveredVolumes = ({ disks }: OwnMachine): Specs =>
  Object.fromEntries(
    disks.flatMap((disk): readonly (readonly [string, object])[] => [
      [
        disk.device,
        { name: disk.partitions.length > 0 ? "gpt" : "", size: disk.sizeGiB * 2 ** 30 },
      ],
      ...disk.partitions.map((partition): readonly [string, object] => [
        deviceOf(disk, partition),
        {
          parent: disk.device,
          name: partition.isEncrypted ? "luks" : partition.format,
          partition_label: partition.label,
          partition_uuid: partition.uuid,
          uuid: partition.uuid,
          offset: partition.startMiB * 2 ** 20,
          size: partition.sizeMiB * 2 ** 20,
        },
      ]),
    ]),
  );

/** The resources in which Talos reports an existing machine, by their type without `.talos.dev`. */
export function hardwareResources(
  own: OwnMachine,
  running?: NodeConfiguration,
): Readonly<Record<string, Specs>> {
  const { mac, address, lanCidr, gateway, cores, memoryMiB, disks } = own;
  const system = systemDiskOf(own);
  const cidr = `${address}/${prefixLengthOf(lanCidr)}`;
  const mounts = Object.fromEntries(
    mountsOf(own, running).map(({ id, target, disk, partition }) => {
      const source = `/dev/${deviceOf(disk, partition)}`;
      return [id, { phase: "ready", location: source, source, target }];
    }),
  );
  return {
    "VolumeStatuses.block": mounts,
    "MountStatuses.block": mounts,
    "PCIDevices.hardware": {},
    "Disks.block": Object.fromEntries(
      disks.map(({ device, wwid, serial, transport, sizeGiB }) => [
        device,
        { wwid, serial, transport, model: `Simulated ${transport} disk`, size: sizeGiB * 2 ** 30 },
      ]),
    ),
    "DiscoveredVolumes.block": discoveredVolumes(own),
    "BlockDevices.block": discoveredVolumes(own),
    "SystemDisks.block": system ? { "system-disk": { diskID: system.device } } : {},
    "LinkStatuses.net": { enp1s0: link(`fe${mac.slice(2)}`, false), enp2s0: link(mac, true) },
    "AddressStatuses.net": {
      [`enp2s0/${cidr}`]: { address: cidr, linkName: "enp2s0", family: "inet4" },
    },
    "RouteStatuses.net": { default: { family: "inet4", dst: "", gateway } },
    "ResolverStatuses.net": { resolvers: { dnsServers: [gateway] } },
    SecurityStates: { securitystate: { secureBoot: false } },
    "SystemInformations.hardware": { systeminformation: { uuid: uuidOf(own) } },
    "Processors.hardware": { CPU0: { productName: "Simulated processor" } },
    "CPUStats.perf": { latest: { cpu: Array.from({ length: cores }, () => ({ idle: 1 })) } },
    "MemoryStats.perf": { latest: { total: memoryMiB * 1_024 } },
  };
}
