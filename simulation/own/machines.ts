import { randomUUID } from "node:crypto";
import { type Exports, machineSharesOf } from "../../config/model/storage/shares";
import { allNodes } from "../../config/model/nodes/allNodes";
import { type DiskSettings, diskSelector } from "../../config/sections/machine";
import { isOwnMachine } from "../../config/model/nodes/topology";
import type { Settings } from "../../config/sections/settings";
import type { MachineVendor } from "../machine";
import type { Collection, Store } from "../store";
import type { Partition } from "../../config/model/storage/partitions";
import type { Boot } from "../talos/records";

export interface OwnPartition extends Partition {
  readonly format: string;
  /** Of the partition and of its file system. */
  readonly uuid: string;
  /** The mainboard for which it is encrypted. */
  readonly mainboard?: string | undefined;
  /** The names in the root of its file system. */
  readonly directories?: readonly string[];
}

export interface OwnDisk {
  /** Such as `sda`. */
  readonly device: string;
  readonly wwid?: string | undefined;
  readonly serial?: string | undefined;
  readonly transport: string;
  readonly sizeGiB: number;
  readonly partitions: readonly OwnPartition[];
}

/** A machine that exists before any deployment. It also has a second link, without a cable. */
export interface OwnMachine {
  readonly name: string;
  readonly mac: string;
  /** Of its mainboard. By default, it follows from `mac`. */
  readonly uuid?: string;
  readonly address: string;
  readonly lanCidr: string;
  readonly gateway: string;
  readonly cores: number;
  readonly memoryMiB: number;
  /** In the order in which Talos finds them. */
  readonly disks: readonly OwnDisk[];
  /** The Talos that it runs in maintenance mode. */
  readonly boot: Boot;
}

/** By `Machine.id`. */
export const ownMachines = (store: Store): Collection<OwnMachine> =>
  store.collection("own machine");

export const ownMachineId = ({ mac }: Pick<OwnMachine, "mac">): string => `own/${mac}`;

export const allOwnMachines = (store: Store): readonly OwnMachine[] =>
  ownMachines(store)
    .entries()
    .map(([, machine]) => machine);

export const uuidOf = ({ mac, uuid }: OwnMachine): string =>
  uuid ?? `4c4c4544-1357-4a9b-8d6e-${mac.replaceAll(":", "")}`;

export function putOwnMachine(store: Store, machine: OwnMachine): void {
  ownMachines(store).put(ownMachineId(machine), machine);
}

/** The first partition with a label, on any disk. */
export const labelled = (
  { disks }: Pick<OwnMachine, "disks">,
  label: string,
): OwnPartition | undefined =>
  disks.flatMap(({ partitions }) => partitions).find((partition) => partition.label === label);

export const systemDiskOf = ({ disks }: Pick<OwnMachine, "disks">): OwnDisk | undefined =>
  disks.find((disk) => labelled({ disks: [disk] }, "META"));

export const newPartition = (
  label: string,
  format: string,
  sizeMiB: number,
  startMiB = 1,
): OwnPartition => ({ label, format, sizeMiB, startMiB, isEncrypted: false, uuid: randomUUID() });

export const ownMachineVendor = (store: Store): MachineVendor => ({
  machines: () =>
    allOwnMachines(store).map((own) => ({
      id: ownMachineId(own),
      site: "home",
      name: own.name,
      location: "",
      addresses: [own.address],
      isPoweredOn: true,
      cpuCount: own.cores,
      memoryMiB: own.memoryMiB,
      diskMiB: (systemDiskOf(own)?.sizeGiB ?? 0) * 1_024,
      gpuCount: 0,
      providerId: "",
    })),
  firewallAllows: () => true,
});

const stick = (): OwnDisk => ({
  device: "sda",
  serial: "STICK0001",
  transport: "usb",
  sizeGiB: 28,
  partitions: [newPartition("TALOS", "iso9660", 300)],
});

/** A USB disk without an id, with one partition of ext4. */
export const shareDisk = (uuid: string, device = "sdb"): OwnDisk => ({
  device,
  transport: "usb",
  sizeGiB: 3_726,
  partitions: [{ ...newPartition("", "ext4", 3_725 * 1_024), uuid }],
});

function withDisk(disks: readonly OwnDisk[], wanted: DiskSettings | undefined): readonly OwnDisk[] {
  if (wanted === undefined) return disks;
  const [key, value] = diskSelector(wanted);
  if (disks.some((disk) => disk[key] === value)) return disks;
  const device = `vd${String.fromCodePoint(96 + disks.length)}`;
  const { sizeGiB } = wanted;
  return [...disks, { device, [key]: value, transport: "virtio", sizeGiB, partitions: [] }];
}

/** A machine that runs a version of Talos from a USB stick, its first disk. */
export const emptyMachine = (
  place: Omit<OwnMachine, "disks" | "boot">,
  version: string,
  disks: readonly DiskSettings[] = [],
): OwnMachine => ({
  ...place,
  boot: { id: randomUUID(), version },
  disks: disks.reduce(withDisk, [stick()]),
});

/** Plugs in the machines of a stack file, with a USB stick and empty disks. The disks of an earlier call stay; only a new machine gets those of its shares. */
export function setUpOwnMachines(
  store: Store,
  settings: Pick<Settings, "nodes" | "addedWorkers" | "sites" | "cluster"> & Exports,
): void {
  const { sites, cluster } = settings;
  const nodes = allNodes(settings);
  for (const { name, address, cores, memoryMiB, machine } of nodes.filter(isOwnMachine)) {
    const { mac, disk, dataDisk } = machine;
    for (const other of allOwnMachines(store)) {
      if (other.address === address && other.mac !== mac)
        ownMachines(store).remove(ownMachineId(other));
    }
    const { lanCidr, gateway } = sites.home;
    const place = { name, mac, address, lanCidr, gateway, cores, memoryMiB };
    const known = ownMachines(store).get(ownMachineId(machine));
    const own = known ?? emptyMachine(place, cluster.talosVersion);
    const ofShares = machineSharesOf(settings).flatMap(({ node, filesystem }, index) =>
      !known && node === name && filesystem
        ? shareDisk(filesystem, `sd${String.fromCodePoint(98 + index)}`)
        : [],
    );
    const disks = [...[disk, dataDisk].reduce(withDisk, own.disks), ...ofShares];
    putOwnMachine(store, { ...own, ...place, disks });
  }
}
