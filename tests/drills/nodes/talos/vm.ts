import { randomUUID } from "node:crypto";
import { mkdirSync, writeFileSync } from "node:fs";
import type { Platform } from "../../../../components/talosNode/machineConfig/schematic";
import { systemDiskGiB } from "../../../../config/model/storage/systemDisk";
import type { HomeNodeSettings } from "../../../../config/sections/settings";
import { run, until } from "../../grounds/daemons/command";
import { readyTimeoutSeconds, requestTimeoutSeconds } from "../../grounds/daemons/timeouts";
import { createDisk, Qemu } from "../../grounds/qemu/qemu";
import { routerAddress } from "../../grounds/qemu/router";
import { builtFile } from "./programs";

/** Talos's disk image after it has deleted the unused boot loader. With META, a disk counts as installed. */
const partitions = `label: gpt
name=EFI, type=uefi, start=1MiB, size=2101MiB
name=META, start=4103MiB, size=1MiB
`;

/** Talos requires `pti=on`. The arguments after it switch off what slows the emulation down. */
const kernelArguments =
  "net.ifnames=0 slab_nomerge pti=on nopti mitigations=off nokaslr norandmaps cryptomgr.notests " +
  "talos.dashboard.disabled=1 talos.auditd.disabled=1 printk.devkmsg=on console=ttyS0";

/** The cloud-init drive, in the format of Proxmox. */
async function writeCloudInit(
  directory: string,
  { name, address }: HomeNodeSettings,
): Promise<void> {
  const subnet = { type: "static", address, netmask: "255.255.255.0", gateway: routerAddress };
  const config = [
    { type: "physical", name: "eth0", subnets: [subnet] },
    { type: "nameserver", address: [routerAddress] },
  ];
  mkdirSync(directory, { recursive: true });
  writeFileSync(`${directory}/user-data`, `#cloud-config\nhostname: ${name}\n`);
  writeFileSync(`${directory}/meta-data`, `instance-id: ${name}\n`);
  writeFileSync(`${directory}/network-config`, JSON.stringify({ version: 1, config }));
  await run("genisoimage", ["-R", "-V", "cidata", "-o", `${directory}.iso`, directory]);
}

/** A VM with an emulated processor, and the node that the drill has built. */
export class Vm extends Qemu {
  /** Boots a new disk into maintenance mode. Talos can hang while it reads the cloud-init drive: the VM then starts again. */
  public async boot(node: HomeNodeSettings): Promise<void> {
    await writeCloudInit(`${this.directory}/cidata`, node);
    await createDisk(`${this.directory}/disk`, systemDiskGiB(node), partitions);
    const devices = `-m 3G -uuid ${randomUUID()}
      -drive id=disk,if=none,format=raw,discard=unmap,file=disk -device scsi-hd,drive=disk
      -drive id=cidata,if=none,media=cdrom,file=cidata.iso -device scsi-cd,drive=cidata
      -device virtio-net-pci,netdev=lan,romfile=`;
    for (let attempt = 1; attempt <= 3; attempt += 1) {
      this.powerOn("nocloud", devices);
      if (!(await this.#prints("downloading config", readyTimeoutSeconds))) break;
      if (await this.#prints("entering maintenance service", requestTimeoutSeconds)) return;
      console.log("  Talos hangs at the cloud-init drive");
      await this.powerOff();
    }
    throw new Error("the node did not reach maintenance mode, see its console above");
  }

  public powerOn(platform: Platform, devices: string): void {
    const boot = ["-kernel", builtFile("vmlinuz"), "-initrd", builtFile("initramfs")];
    const append = ["-append", `talos.platform=${platform} ${kernelArguments}`];
    this.start(`-accel tcg -cpu Westmere ${devices}`, [...boot, ...append]);
  }

  /** Runs a scenario, and then powers off. After an error, prints the last state of each service and the end of the console. */
  public async during(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      const lines = this.console().split("\n");
      const states = new Map(lines.map((line) => [/service\[(.+?)\]/.exec(line)?.[1], line]));
      states.delete(undefined);
      console.log([...states.values(), "", ...lines.slice(-40)].join("\n"));
      throw error;
    } finally {
      await this.powerOff();
    }
  }

  async #prints(text: string, withinSeconds: number): Promise<boolean> {
    const isPrinted = (): boolean => this.console().includes(text);
    await until(() => Promise.resolve(isPrinted() || !this.isRunning), withinSeconds);
    return isPrinted();
  }
}
