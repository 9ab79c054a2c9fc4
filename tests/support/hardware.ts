import type { Content, Disk, Hardware } from "../../components/talosNode/machines/own/hardware";
import type { MachineNode } from "../../config/model/nodes/topology";
import { parseSettings } from "../../platform/stackFile/stackSettings";
import { exampleText } from "./examples";

export const content = (label: string, sizeGiB = 1, format = "xfs"): Content => ({
  device: `p-${label}`,
  format,
  label,
  bytes: sizeGiB * 2 ** 30,
  identity: `uuid-of-${label}`,
});

export const disk = (wwid: string, sizeGiB: number, ...contents: readonly Content[]): Disk => ({
  device: `disk-${wwid}`,
  wwid,
  serial: "",
  model: "SSD",
  transport: "nvme",
  bytes: sizeGiB * 2 ** 30 + 512,
  isWritable: true,
  contents,
});

/** The disk of the example `machine`. */
export const systemDisk = (...contents: readonly Content[]): Disk =>
  disk("eui.0000000000000001", 476, ...contents);

export const installed = [content("EFI", 2, "vfat"), content("META")];
export const photos = content("Photos", 900, "");

/** The machine of that example, in maintenance mode. */
export const hardware = (own: Partial<Hardware> = {}, address = "192.168.1.10"): Hardware => ({
  isNode: false,
  talosVersion: "v1.13.9",
  architecture: "amd64",
  hasSecureBoot: false,
  uuid: "4c4c4544-0042-3510-8052-b4c04f4d3732",
  processor: "Intel(R) N100",
  cores: 4,
  memoryMiB: 15_700,
  links: [
    {
      name: "enp1s0",
      mac: "02:00:00:00:00:01",
      driver: "igc",
      hasCarrier: true,
      addresses: [`${address}/24`],
    },
    { name: "enp2s0", mac: "02:00:00:00:00:02", driver: "igc", hasCarrier: false, addresses: [] },
  ],
  disks: [systemDisk()],
  gateway: "192.168.1.1",
  nameservers: ["192.168.1.1"],
  ...own,
});

export function machineNode(machine: Partial<MachineNode["machine"]> = {}): MachineNode {
  const node = parseSettings(exampleText("machine"), "machine").nodes[0] as MachineNode;
  return { ...node, machine: { ...node.machine, ...machine } };
}
