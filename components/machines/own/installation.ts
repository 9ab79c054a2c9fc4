import { unsupportedHardware } from "../../../config/checks/machines";
import { type DiskSettings, diskName } from "../../../config/planning/machineSchema";
import type { MachineNode } from "../../../config/planning/topology";
import { machineVolume, volumesGiBOf } from "../../../config/planning/volumeClasses";
import {
  type Content,
  contentsText,
  type Disk,
  disksMatching,
  eraseCode,
  gibOf,
  type Hardware,
  partitionOf,
} from "./hardware";

/* What a machine config does to a machine in maintenance mode. Talos itself asks nothing. */

export const volumesLabel = `u-${machineVolume}`;

/** The data of a former node: etcd, and the replicas of Vault and PostgreSQL. */
const formerData = ["EPHEMERAL", "u-local-path"];

/** The partitions that a reset of a node deletes. Talos refuses one that the node lacks, and without any it erases the whole disk. */
export const resetLabels = ({ disks }: Hardware): readonly string[] => [
  "STATE",
  ...formerData.filter((label) => disks.some((disk) => partitionOf(disk, label))),
];

/** A node as it is after that reset. */
export const afterReset = (hardware: Hardware): Hardware => ({
  ...hardware,
  isNode: false,
  disks: hardware.disks.map((disk) => ({
    ...disk,
    contents: disk.contents.filter(({ label }) => !resetLabels(hardware).includes(label)),
  })),
});

/** Talos counts any disk with this partition as its installation, and then installs nothing. */
export const hasTalos = (disk: Disk): boolean => partitionOf(disk, "META") !== undefined;

export type DiskKey = "disk" | "dataDisk";

/** What is lost if a disk gets this role. An installed Talos and the volumes of applications stay. */
export function atStake(key: DiskKey, disk: Disk): readonly Content[] {
  if (key === "dataDisk") return partitionOf(disk, volumesLabel) ? [] : disk.contents;
  return hasTalos(disk)
    ? disk.contents.filter(({ label }) => formerData.includes(label))
    : disk.contents;
}

export interface Refusal {
  /** Below the entry of the node. */
  readonly key: string;
  readonly cause: string;
  readonly fix: string;
}

export interface Installation {
  readonly refusals: readonly Refusal[];
  /** The data that the owner has agreed to erase. */
  readonly erased: readonly { readonly disk: string; readonly contents: string }[];
  /** The devices to wipe first. The installer erases the system disk itself. */
  readonly wiped: readonly string[];
  /** Whether the partition with the volumes of applications exists. */
  readonly keepsVolumes: boolean;
}

/** What excludes a machine, whatever the stack file says. */
export const unfitHardware = ({ architecture, hasSecureBoot }: Hardware): readonly Refusal[] => [
  ...(architecture === "amd64"
    ? []
    : [
        {
          key: "machine",
          cause: `expected amd64, got ${architecture}. ${unsupportedHardware.arm}`,
          fix: "use an x86-64 machine",
        },
      ]),
  ...(hasSecureBoot
    ? [
        {
          key: "machine",
          cause: `has Secure Boot switched on. ${unsupportedHardware.secureBoot}`,
          fix: "switch it off in the firmware",
        },
      ]
    : []),
];

/** Cheap mainboards all have one of these. */
const sharedUuid =
  /^(|([\da-f])(\2|-)+|03000200-0400-0500-0006-000700080009|00020003-0004-0005-0006-000700080009|12345678-1234-5678-90ab-cddeefaabbcc)$/;

const readAgain = ({ name, address }: MachineNode): string =>
  `hybrid node add ${address} --name ${name}`;

/** Whether the machine at the node's address is the one of the stack file. */
export function linkRefusals(node: MachineNode, { links }: Hardware): readonly Refusal[] {
  const { address, machine } = node;
  const key = "machine.mac";
  const own = links.find(({ mac }) => mac === machine.mac);
  const used = links.find(({ addresses }) =>
    addresses.some((one) => one.startsWith(`${address}/`)),
  );
  if (own === undefined) {
    const cause = `another machine answers at ${address}: it has ${links.map(({ mac }) => mac).join(", ")}, got ${machine.mac}`;
    return [
      {
        key,
        cause,
        fix: `reserve the address for your machine in the router. For new hardware: ${readAgain(node)}`,
      },
    ];
  }
  if (!own.hasCarrier)
    return [
      {
        key,
        cause: `the link ${own.name} has no carrier, got its address ${machine.mac}`,
        fix: `plug the cable in there, or run: ${readAgain(node)}`,
      },
    ];
  if (own === used) return [];
  return [
    {
      key,
      cause: `expected the link that has ${address}, got ${machine.mac} of ${own.name}`,
      fix: readAgain(node),
    },
  ];
}

function selected(
  node: MachineNode,
  hardware: Hardware,
  key: DiskKey,
  wanted: DiskSettings,
): Disk | Refusal {
  const found = disksMatching(hardware, wanted);
  const [disk] = found;
  const refuse = (cause: string): Refusal => ({
    key: `machine.${key}`,
    cause,
    fix: readAgain(node),
  });
  if (disk === undefined || found.length > 1)
    return refuse(`expected one disk with ${diskName(wanted)}, got ${found.length}`);
  if (!disk.isWritable) return refuse(`the disk with ${diskName(wanted)} is read-only`);
  if (gibOf(disk.bytes) === wanted.sizeGiB) return disk;
  return refuse(
    `the disk with ${diskName(wanted)} has ${gibOf(disk.bytes)} GiB, got ${wanted.sizeGiB}`,
  );
}

/** Talos finds its partitions by their labels, on any disk. */
function strayPartitions(
  node: MachineNode,
  { disks }: Hardware,
  system: Disk,
  data?: Disk,
): readonly Refusal[] {
  const isWiped = (disk: Disk): boolean =>
    disk === data && !hasTalos(disk) && atStake("dataDisk", disk).length > 0;
  return disks.flatMap((disk): readonly Refusal[] => {
    const labels = [
      ...(disk === system || isWiped(disk) ? [] : ["META", "STATE", ...formerData]),
      ...(disk === (data ?? system) || (disk === system && !hasTalos(disk)) ? [] : [volumesLabel]),
    ];
    const found = disk.contents.find(({ label }) => labels.includes(label));
    if (found === undefined) return [];
    const what =
      { META: "an installation of Talos", [volumesLabel]: "volumes of applications" }[
        found.label
      ] ?? "data of Talos";
    return [
      {
        key: `machine.${found.label === volumesLabel && data ? "dataDisk" : "disk"}`,
        cause: `another disk (${disk.model || disk.device}, ${gibOf(disk.bytes)} GiB) has ${what}, which Talos would use: the partition ${found.label}`,
        fix: `unplug that disk, or name it with: ${readAgain(node)}. To erase it: docs/machines.md#erase-a-disk`,
      },
    ];
  });
}

function volumesRefusals(node: MachineNode, partition: Content | undefined): readonly Refusal[] {
  const [sizeGiB, wanted] = [Math.ceil((partition?.bytes ?? 0) / 2 ** 30), volumesGiBOf(node)];
  if (partition === undefined) return [];
  if ((partition.format === "luks") !== (node.diskEncryption === true)) {
    const cause = `the existing partition with volumes is ${partition.format === "luks" ? "encrypted" : "not encrypted"}, and Talos cannot change that`;
    return [
      {
        key: "diskEncryption",
        cause,
        fix: "keep the former value. To erase these volumes: docs/machines.md#erase-a-disk",
      },
    ];
  }
  if (sizeGiB === wanted) return [];
  const cause = `the existing partition with volumes has ${sizeGiB} GiB, got ${wanted}; Talos does not resize it`;
  return [
    {
      key: "machine.volumesGiB",
      cause,
      fix: `set it to ${sizeGiB}. To erase these volumes: docs/machines.md#erase-a-disk`,
    },
  ];
}

/** Compares a machine in maintenance mode with its node. */
export function planInstallation(node: MachineNode, hardware: Hardware): Installation {
  const refused = (refusals: readonly Refusal[]): Installation => ({
    refusals,
    erased: [],
    wiped: [],
    keepsVolumes: false,
  });
  const ofMachine = [...linkRefusals(node, hardware), ...unfitHardware(hardware)];
  if (node.diskEncryption === true && sharedUuid.test(hardware.uuid)) {
    const cause = `the key would follow from the machine's UUID, got "${hardware.uuid}", which many mainboards have`;
    ofMachine.push({ key: "diskEncryption", cause, fix: "remove this key" });
  }
  if (ofMachine.length > 0) return refused(ofMachine);
  const { machine } = node;
  const system = selected(node, hardware, "disk", machine.disk);
  const data = machine.dataDisk && selected(node, hardware, "dataDisk", machine.dataDisk);
  if ("cause" in system || (data && "cause" in data))
    return refused([system, data].flatMap((one) => (one && "cause" in one ? [one] : [])));
  if (data === system)
    return refused([
      {
        key: "machine.dataDisk",
        cause: "expected another disk than 'disk', got the same",
        fix: readAgain(node),
      },
    ]);

  const roles = [
    { key: "disk" as const, disk: system },
    ...(data ? [{ key: "dataDisk" as const, disk: data }] : []),
  ]
    .map((one) => ({ ...one, lost: atStake(one.key, one.disk) }))
    .filter(({ lost }) => lost.length > 0);
  const kept = data ?? (hasTalos(system) ? system : undefined);
  const partition = kept && partitionOf(kept, volumesLabel);
  const unconfirmed = roles
    .filter(({ key, disk }) => machine[key]?.erase !== eraseCode(disk))
    .map(({ key, lost }) => ({
      key: `machine.${key}.erase`,
      cause: `${machine[key]?.erase === undefined ? "is missing" : "is the consent for other contents"}, and the disk has data that would be erased: ${contentsText(lost)}`,
      fix: `save that data, then give your consent with: ${readAgain(node)}`,
    }));
  const refusals = [
    ...strayPartitions(node, hardware, system, data),
    ...volumesRefusals(node, partition),
    ...unconfirmed,
  ];
  if (refusals.length > 0) return refused(refusals);
  return {
    refusals: [],
    erased: roles.map(({ key, lost }) => ({
      disk: diskName(machine[key] ?? {}),
      contents: contentsText(lost),
    })),
    wiped: roles.flatMap(({ key, disk, lost }) => {
      if (key === "dataDisk") return [disk.device];
      // Until the installer has erased it, Talos could take an old partition for that of the volumes.
      return hasTalos(disk)
        ? lost.map(({ device }) => device)
        : partitionOf(disk, volumesLabel)
          ? [disk.device]
          : [];
    }),
    keepsVolumes: partition !== undefined,
  };
}

export const refusalText = ({ name }: MachineNode, { key, cause, fix }: Refusal): string =>
  `hybrid:nodes: ${name}: ${key}: ${cause}. Fix: ${fix}`;
