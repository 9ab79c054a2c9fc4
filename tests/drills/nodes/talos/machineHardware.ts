import { mkdirSync } from "node:fs";
import { run } from "../../grounds/daemons/command";
import { createDisk } from "../../grounds/qemu/qemu";
import { installedGiB } from "./installer";
import { lease } from "../../grounds/qemu/router";
import type { Vm } from "./vm";

/** The two disks with data have one serial number, as cheap USB enclosures do. */
export const disks = {
  system: { serial: "SYSTEM", wwid: "naa.5000000000000001", sizeGiB: installedGiB },
  photos: { serial: "SHARED", wwid: "naa.5000000000000002", sizeGiB: 40 },
  windows: { serial: "SHARED", wwid: "naa.5000000000000003", sizeGiB: 50 },
} as const;

export type DiskName = keyof typeof disks;

export const unpluggedMac = "02:00:00:00:53:02";
export const cores = 2;
export const memoryMiB = 4_608;

/** `system` is empty, `photos` has a GPT and ext4, and `windows` has an MBR. */
export async function createDisks(directory: string): Promise<void> {
  mkdirSync(directory, { recursive: true });
  const partitions = {
    system: undefined,
    photos: "label: gpt\nstart=1MiB, size=16MiB\n",
    windows: "label: dos\nstart=1MiB, type=7\n",
  };
  for (const name of Object.keys(disks) as DiskName[])
    await createDisk(`${directory}/${name}`, disks[name].sizeGiB, partitions[name]);
  await run("mkfs.ext4", [
    "-F",
    "-L",
    "Photos",
    "-E",
    `offset=${2 ** 20}`,
    `${directory}/photos`,
    "16M",
  ]);
}

/** A digest of a disk's partition table and data. */
export const digestOf = (directory: string, name: DiskName): Promise<string> =>
  run("sh", ["-c", 'head -c 17M "$0" | sha256sum', `${directory}/${name}`]);

/**
 * Boots the platform `metal`, with a UUID that many mainboards have. The first link has no carrier.
 *
 * @param withoutWwid a disk that has only its serial number
 */
export function powerOn(vm: Vm, order: readonly DiskName[], withoutWwid?: DiskName): void {
  const drives = order.map((name) => {
    const { serial, wwid } = disks[name];
    const wwn = name === withoutWwid ? "" : `,wwn=${wwid.replace("naa.", "0x")}`;
    return `-drive id=${name},if=none,format=raw,discard=unmap,file=${name} -device scsi-hd,drive=${name},serial=${serial}${wwn}`;
  });
  vm.powerOn(
    "metal",
    `-smp ${cores} -m ${memoryMiB}M -uuid 03000200-0400-0500-0006-000700080009 ${drives.join(" ")}
    -device virtio-net-pci,id=spare,mac=${unpluggedMac},romfile=
    -device virtio-net-pci,netdev=lan,mac=${lease.mac},romfile=`,
  );
  vm.monitor("set_link spare off");
}
