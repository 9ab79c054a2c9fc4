import { machineVolume } from "../../config/model/storage/volumeClasses";
import type { Store } from "../store";
import type { NodeConfiguration } from "../talos/configuration";
import { mountVolumes, type Volume } from "../../config/model/storage/partitions";
import { type Boot, recordsOf } from "../talos/records";
import { rpcError } from "../talos/rpcError";
import {
  allOwnMachines,
  labelled,
  newPartition,
  type OwnDisk,
  type OwnMachine,
  ownMachineId,
  type OwnPartition,
  putOwnMachine,
  systemDiskOf,
  uuidOf,
} from "./machines";

/* What Talos does to the disks of an existing machine. It asks nothing. */

export const volumesLabel = `u-${machineVolume}`;

const bootLabels = ["EFI", "META", "STATE"];

const changed = (
  own: OwnMachine,
  change: (disk: OwnDisk) => readonly OwnPartition[],
): OwnMachine => ({
  ...own,
  disks: own.disks.map((disk) => ({ ...disk, partitions: change(disk) })),
});

const matchesGlob = (pattern: string, value = ""): boolean =>
  new RegExp(`^${pattern.replaceAll(/[^\w*]/g, "\\$&").replaceAll("*", ".*")}$`).test(value);

/** Erases the first disk that matches. A key of the selector that is not simulated matches each disk. */
function install(own: OwnMachine, running: NodeConfiguration): OwnMachine {
  const { disk: path = "", diskSelector: selector } = running.install ?? {};
  const target = own.disks.find((disk) =>
    selector
      ? (["wwid", "serial"] as const).every((key) => matchesGlob(selector[key] ?? "*", disk[key]))
      : path === `/dev/${disk.device}`,
  );
  if (target === undefined) {
    const cause = selector ? "no disks matched the expression" : `no install disk "${path}"`;
    throw rpcError("InvalidArgument", `runtime configuration validation failed: ${cause}`);
  }
  const partitions = [
    newPartition("EFI", "vfat", 2_101),
    newPartition("META", "talosmeta", 1, 2_102),
  ];
  return {
    ...changed(own, (disk) => (disk === target ? partitions : disk.partitions)),
    boot: {
      id: own.boot.id,
      version: running.installerVersion,
      schematic: running.installerSchematic,
    },
  };
}

/** Creates the volumes whose labels no other disk has. @returns the machine, and the result for that disk */
function provision(own: OwnMachine, device: string, volumes: readonly Volume[]) {
  const disk = own.disks.find((candidate) => candidate.device === device);
  const disks = own.disks.filter((candidate) => candidate !== disk);
  const { partitions = [], sizeGiB = 0 } = disk ?? {};
  const ofBoot = partitions.filter(({ label }) => bootLabels.includes(label));
  const mounted = mountVolumes(
    volumes.filter(({ label }) => !labelled({ disks }, label)),
    partitions.filter((partition) => !ofBoot.includes(partition)),
    sizeGiB * 1_024,
    ofBoot.length === 0 ? 1 : undefined,
  );
  const next = [
    ...ofBoot,
    ...mounted.partitions.map((partition) => ({
      ...newPartition("", "xfs", 0),
      mainboard: uuidOf(own),
      ...partition,
    })),
  ];
  return {
    mounted,
    own: changed(own, (ownDisk) => (ownDisk === disk ? next : ownDisk.partitions)),
  };
}

/** Applies a machine config. With a partition META on any disk, Talos installs nothing. @returns what it boots */
export function configureDisks(store: Store, given: OwnMachine, running: NodeConfiguration): Boot {
  const installed = systemDiskOf(given) ? given : install(given, running);
  const system = systemDiskOf(installed);
  const state = labelled(installed, "STATE") ? [] : [newPartition("STATE", "xfs", 100, 2_103)];
  const withState = changed(installed, (disk) => [
    ...disk.partitions,
    ...(disk === system ? state : []),
  ]);
  const first = provision(withState, system?.device ?? "", running.volumes);
  recordsOf(store).disks.put(ownMachineId(given), first.mounted);
  const own = (running.dataVolumes ?? []).reduce((machine, { match, ...volume }) => {
    const disk = machine.disks.find(
      (candidate) =>
        candidate.device !== system?.device &&
        (["wwid", "serial"] as const).some((key) =>
          match.includes(`disk.${key} == "${candidate[key] ?? ""}"`),
        ),
    );
    return provision(machine, disk?.device ?? "", [volume]).own;
  }, first.own);
  putOwnMachine(store, own);
  return own.boot;
}

/** Deletes partitions, or without labels the whole system disk. Otherwise Talos stays installed in its version. */
export function resetDisks(
  store: Store,
  own: OwnMachine,
  labels: readonly string[],
  boot: Boot,
): void {
  const unknown = labels.find((label) => !labelled(own, label));
  if (unknown !== undefined)
    throw rpcError("InvalidArgument", `failed to get volume status with ID "${unknown}"`);
  const erased = labels.length === 0 ? systemDiskOf(own) : undefined;
  const next = changed(own, (disk) =>
    disk.partitions.filter(({ label }) => disk !== erased && !labels.includes(label)),
  );
  putOwnMachine(store, { ...next, boot });
}

export const deviceOf = ({ device, partitions }: OwnDisk, partition: OwnPartition): string =>
  `${device}${partitions.indexOf(partition) + 1}`;

/** The volumes that a node has mounted. Talos takes the first match, and cannot open what another mainboard has encrypted. */
export function mountsOf(
  own: OwnMachine,
  { volumes = [], dataVolumes = [], existingVolumes = [] }: Partial<NodeConfiguration> = {},
): readonly { id: string; target: string; disk: OwnDisk; partition: OwnPartition }[] {
  const found = (id: string, matches: (partition: OwnPartition) => boolean) => {
    const disk = own.disks.find(({ partitions }) => partitions.some(matches));
    const partition = disk?.partitions.find(matches);
    if (!disk || !partition || (partition.isEncrypted && partition.mainboard !== uuidOf(own)))
      return [];
    return [
      { id, target: id === "EPHEMERAL" ? "/var" : `/var/mnt/${id.slice(2)}`, disk, partition },
    ];
  };
  return [
    ...[...volumes, ...dataVolumes].flatMap(({ label }) =>
      found(label, (partition) => partition.label === label),
    ),
    ...existingVolumes.flatMap(({ name, match }) =>
      found(`e-${name}`, ({ uuid }) => match.includes(`"${uuid}"`)),
    ),
  ];
}

/** Erases disks and partitions. Talos refuses the disk that it runs from, and what it has mounted. */
export function wipeDevices(
  store: Store,
  own: OwnMachine,
  devices: readonly string[],
  running?: NodeConfiguration,
): void {
  const known = own.disks.flatMap((disk) => [
    disk.device,
    ...disk.partitions.map((partition) => deviceOf(disk, partition)),
  ]);
  const unknown = devices.find((device) => !known.includes(device));
  if (unknown !== undefined) throw rpcError("NotFound", `blockdevice "${unknown}" not found`);
  const { device: system = "" } = systemDiskOf(own) ?? {};
  if (devices.includes(system))
    throw rpcError("FailedPrecondition", `blockdevice "${system}" is in use by volume "META"`);
  for (const { id, disk, partition } of mountsOf(own, running)) {
    const used = devices.find((device) =>
      [disk.device, deviceOf(disk, partition)].includes(device),
    );
    if (used)
      throw rpcError("FailedPrecondition", `blockdevice "${used}" is in use by volume "${id}"`);
  }
  const next = changed(own, (disk) =>
    disk.partitions.filter(
      (partition) => !devices.includes(disk.device) && !devices.includes(deviceOf(disk, partition)),
    ),
  );
  putOwnMachine(store, next);
}

/** The existing machine that is configured as a node. */
export const machineOfNode = (store: Store, node: string): OwnMachine | undefined =>
  allOwnMachines(store).find(
    (own) => recordsOf(store).machines.get(ownMachineId(own))?.running.hostname === node,
  );

/** Changes the directories of the volumes on the machine of a node. */
export function changeDirectories(
  store: Store,
  node: string,
  change: (names: readonly string[]) => readonly string[],
): void {
  store.transaction(() => {
    const own = machineOfNode(store, node);
    const volumes = own && labelled(own, volumesLabel);
    if (own === undefined || volumes === undefined)
      throw new Error(`${node}: has no partition ${volumesLabel}`);
    const next = { ...volumes, directories: [...new Set(change(volumes.directories ?? []))] };
    putOwnMachine(
      store,
      changed(own, ({ partitions }) =>
        partitions.map((partition) => (partition === volumes ? next : partition)),
      ),
    );
  });
}
