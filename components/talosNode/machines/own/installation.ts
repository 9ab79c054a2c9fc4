import { unsupportedHardware } from "../../../../config/checks/nodes/machines";
import type { Json } from "../../../../base/json";
import { type DiskSettings, diskName } from "../../../../config/sections/machine";
import { mountVolumes, volumesOf } from "../../../../config/model/storage/partitions";
import type { MachineNode } from "../../../../config/model/nodes/topology";
import { machineVolume, volumesGiBOf } from "../../../../config/model/storage/volumeClasses";
import { formerEraseCodes } from "../../../../migrations/stackFile/eraseCodes";
import { volumeDocuments } from "../../machineConfig/volumes";
import {
  codeOf,
  type Content,
  contentsText,
  type Disk,
  disksMatching,
  eraseCode,
  gibOf,
  type Hardware,
  layoutCode,
  mainboardOf,
  partitionOf,
} from "./hardware";

/* What a machine config does to a machine in maintenance mode. Talos itself asks nothing. */

export const volumesLabel = `u-${machineVolume}`;

/** The data of a former node: etcd, and the replicas of Vault and PostgreSQL. */
const formerData = ["EPHEMERAL", "u-local-path"];

/** Talos takes a partition with one of these labels for its own, on any disk. */
export const talosLabels: readonly string[] = ["META", "STATE", ...formerData, volumesLabel];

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

/** The consent to erase encrypted volumes that this mainboard cannot open. No earlier consent equals it. */
const lockedCode = (disk: Disk, hardware: Hardware): string =>
  codeOf(mainboardOf(hardware), partitionOf(disk, volumesLabel)?.identity);

/**
 * What is lost if a disk gets this role, and the value of `erase` for that. An installed Talos stays, and so do
 * the volumes of applications unless they are locked.
 */
export function atStake(
  key: DiskKey,
  disk: Disk,
  hardware: Hardware,
  machine: Partial<MachineNode["machine"]> = {},
): { readonly lost: readonly Content[]; readonly code: string; readonly isLocked: boolean } {
  const volumes = partitionOf(disk, volumesLabel);
  const keeps = key === "disk" ? hasTalos(disk) : volumes !== undefined;
  const { mainboard = mainboardOf(hardware) } = machine;
  // With its consent, the entry has got the new mainboard.
  const isLocked =
    keeps &&
    volumes?.format === "luks" &&
    (mainboard !== mainboardOf(hardware) || machine[key]?.erase === lockedCode(disk, hardware));
  const labels = [...(key === "disk" ? formerData : []), ...(isLocked ? [volumesLabel] : [])];
  return {
    lost: disk.contents.filter(({ label }) => !keeps || labels.includes(label)),
    code: isLocked ? lockedCode(disk, hardware) : eraseCode(disk),
    isLocked,
  };
}

export const lockedText = (hardware: Hardware): string =>
  "The volumes are encrypted for another mainboard. They are locked, not lost: that mainboard opens them. " +
  `If this is that mainboard, set machine.mainboard to ${mainboardOf(hardware)}`;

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
  /** Of encrypted volumes. `locked`: they need another mainboard, or a consent. `unknown`: the entry names no mainboard. */
  readonly lock?: "locked" | "unknown";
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

function keyRefusals(node: MachineNode, hardware: Hardware): readonly Refusal[] {
  const { uuid } = hardware;
  const isShared = sharedUuid.test(uuid);
  // The rule of Talos, which it applies after the installation has erased the disk.
  const isWeak = (uuid.match(/./g) ?? []).some(
    (digit) => uuid.split(digit).length - 1 > uuid.length / 2,
  );
  if (node.diskEncryption !== true || !(isShared || isWeak)) return [];
  const why = isShared
    ? "many mainboards have"
    : "Talos refuses: one character is more than half of it";
  const cause = `the key would follow from the machine's UUID, got "${uuid}", which ${why}`;
  return [{ key: "diskEncryption", cause, fix: "remove this key" }];
}

const readAgain = ({ name, address }: MachineNode): string =>
  `hybrid node add ${address} --name ${name}`;

/** Whether the machine at the node's address is the one of the stack file. */
export function linkRefusals(node: MachineNode, { links }: Hardware): readonly Refusal[] {
  const { address, machine } = node;
  const key = "machine.mac";
  const own = links.find(({ mac }) => mac === machine.mac);
  const used = links.find(({ addresses }) =>
    addresses.some((withPrefix) => withPrefix.startsWith(`${address}/`)),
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
    disk === data && !hasTalos(disk) && !partitionOf(disk, volumesLabel);
  return disks.flatMap((disk): readonly Refusal[] => {
    const labels = [
      ...(disk === system || isWiped(disk) ? [] : ["META", "STATE", ...formerData]),
      ...(disk === (data ?? system) || (disk === system && !hasTalos(disk)) ? [] : [volumesLabel]),
    ];
    const found = disk.contents.find(({ label }) => labels.includes(label));
    if (found === undefined) return [];
    if (disk === system) {
      const cause = "the volumes of applications are on the disk of Talos, and cannot move";
      const fix =
        "leave it out. A further disk joins as a share: docs/start/machines.md#add-a-disk";
      return [{ key: "machine.dataDisk", cause, fix }];
    }
    const what =
      { META: "an installation of Talos", [volumesLabel]: "volumes of applications" }[
        found.label
      ] ?? "data of Talos";
    return [
      {
        key: `machine.${found.label === volumesLabel && data ? "dataDisk" : "disk"}`,
        cause: `another disk (${disk.model || disk.device}, ${gibOf(disk.bytes)} GiB) has ${what}, which Talos would use: the partition ${found.label}`,
        fix: `unplug that disk, or name it with: ${readAgain(node)}. To erase it: docs/start/machines.md#erase-a-disk`,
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
        fix: "keep the former value. To erase these volumes: docs/start/machines.md#erase-a-disk",
      },
    ];
  }
  if (sizeGiB === wanted) return [];
  const cause = `the existing partition with volumes has ${sizeGiB} GiB, got ${wanted}; Talos does not resize it`;
  return [
    {
      key: "machine.volumesGiB",
      cause,
      fix: `set it to ${sizeGiB}. To erase these volumes: docs/start/machines.md#erase-a-disk`,
    },
  ];
}

/** Whether the volumes fit between the partitions that stay. The checks of the stack file cover a disk that is erased. */
function spaceRefusals(
  node: MachineNode,
  system: Disk,
  lost: readonly Content[],
): readonly Refusal[] {
  if (!hasTalos(system)) return [];
  const kept = system.contents.filter((content) => !lost.includes(content));
  const state = {
    label: "STATE",
    minSize: "100MiB",
    maxSize: "100MiB",
    grows: false,
    isEncrypted: false,
  };
  const missing = [
    state,
    ...volumesOf(volumeDocuments(node) as readonly object[] as Json[]).volumes,
  ].filter(({ label }) => !kept.some((content) => content.label === label));
  const partitions = kept.map(({ device, offset = 0, bytes }) => ({
    label: device,
    startMiB: offset / 2 ** 20,
    sizeMiB: bytes / 2 ** 20,
    isEncrypted: false,
  }));
  return Object.keys(mountVolumes(missing, partitions, system.bytes / 2 ** 20, 1).errors).map(
    (label) => ({
      key:
        { "u-local-path": "localPathGiB", [volumesLabel]: "machine.volumesGiB" }[label] ??
        "machine.disk",
      cause: `Talos would find no room for the partition ${label} beside those that stay: ${contentsText(kept)}`,
      fix: "keep the former sizes, or erase a partition: docs/start/machines.md#erase-a-disk",
    }),
  );
}

/** Compares a machine in maintenance mode with its node. */
export function planInstallation(node: MachineNode, hardware: Hardware): Installation {
  const refused = (refusals: readonly Refusal[]): Installation => ({
    refusals,
    erased: [],
    wiped: [],
    keepsVolumes: false,
  });
  const ofMachine = [
    ...linkRefusals(node, hardware),
    ...unfitHardware(hardware),
    ...keyRefusals(node, hardware),
  ];
  if (ofMachine.length > 0) return refused(ofMachine);
  const { machine } = node;
  const system = selected(node, hardware, "disk", machine.disk);
  const data = machine.dataDisk && selected(node, hardware, "dataDisk", machine.dataDisk);
  if ("cause" in system || (data && "cause" in data))
    return refused(
      [system, data].flatMap((selection) => (selection && "cause" in selection ? [selection] : [])),
    );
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
    .map((role) => ({ ...role, ...atStake(role.key, role.disk, hardware, machine) }))
    .filter(({ lost }) => lost.length > 0);
  const kept = data ?? (hasTalos(system) ? system : undefined);
  const partition =
    kept && !roles.some(({ isLocked }) => isLocked) ? partitionOf(kept, volumesLabel) : undefined;
  const unconfirmed = roles.filter(
    ({ key, disk, code, isLocked }) =>
      ![code, ...formerEraseCodes(layoutCode(disk), isLocked)].includes(machine[key]?.erase ?? ""),
  );
  const { mainboard = mainboardOf(hardware) } = machine;
  const isLocked = unconfirmed.some((role) => role.isLocked);
  const misplaced = [
    ...strayPartitions(node, hardware, system, data),
    ...volumesRefusals(node, partition),
  ];
  const refusals = [
    ...(misplaced.length > 0
      ? misplaced
      : spaceRefusals(node, system, atStake("disk", system, hardware, machine).lost)),
    ...unconfirmed.map(({ key, lost, isLocked: needsMainboard }) => ({
      key: `machine.${key}.erase`,
      cause: `${machine[key]?.erase === undefined ? "is missing" : "is the consent for other contents"}, and the disk has data that would be erased: ${contentsText(lost)}${needsMainboard ? `. ${lockedText(hardware)}` : ""}`,
      fix: `${needsMainboard ? "put the disk back into that machine, or" : "save that data, then"} give your consent with: ${readAgain(node)}`,
    })),
  ];
  if (!isLocked && node.diskEncryption === true && mainboard !== mainboardOf(hardware)) {
    const cause = `the machine has the mainboard ${mainboardOf(hardware)}, got ${mainboard}`;
    refusals.push({ key: "machine.mainboard", cause, fix: readAgain(node) });
  }
  if (refusals.length > 0) return { ...refused(refusals), ...(isLocked && { lock: "locked" }) };
  return {
    refusals: [],
    erased: roles.map(({ key, lost }) => ({
      disk: diskName(machine[key] ?? {}),
      contents: contentsText(lost),
    })),
    wiped: roles.flatMap(({ key, disk, lost }) => devicesToWipe(key, disk, lost)),
    keepsVolumes: partition !== undefined,
    ...(partition?.format === "luks" && machine.mainboard === undefined && { lock: "unknown" }),
  };
}

/** The whole disk, or its partitions that are lost, or nothing if the installer erases it. */
function devicesToWipe(
  key: "disk" | "dataDisk",
  disk: Disk,
  lost: readonly Content[],
): readonly string[] {
  const hasVolumes = partitionOf(disk, volumesLabel) !== undefined;
  const lostPartitions = lost.map(({ device }) => device);
  if (key === "dataDisk") return hasVolumes ? lostPartitions : [disk.device];
  if (hasTalos(disk)) return lostPartitions;
  // Until the installer has erased it, Talos could take an old partition for that of the volumes.
  return hasVolumes ? [disk.device] : [];
}

export const refusalText = ({ name }: MachineNode, { key, cause, fix }: Refusal): string =>
  `hybrid:nodes: ${name}: ${key}: ${cause}. Fix: ${fix}`;
