import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from "node:fs";
import type { Platform } from "../../../components/talos/schematic";
import { systemDiskGiB } from "../../../config/model/storage/systemDisk";
import type { HomeNodeSettings } from "../../../config/sections/settings";
import { run, until } from "../../grounds/daemons/command";
import { readyTimeoutSeconds, requestTimeoutSeconds } from "../../grounds/daemons/timeouts";
import { createDisk } from "./installer";
import { builtFile, routerAddress, tapDevice } from "./lan";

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

/** A VM with an emulated processor. Its files are in one directory. */
export class Vm {
  #qemu: ChildProcess | undefined;

  public constructor(private readonly directory: string) {}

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

  /** @param devices arguments of QEMU, which can use the SCSI controller and the netdev `lan` */
  public powerOn(platform: Platform, devices: string): void {
    const hardware = `-machine q35 -accel tcg -cpu Westmere
      -nodefaults -display none -serial mon:stdio -device virtio-rng-pci -device virtio-scsi-pci
      -netdev tap,id=lan,ifname=${tapDevice},script=no,downscript=no ${devices}`;
    const boot = ["-kernel", builtFile("vmlinuz"), "-initrd", builtFile("initramfs")];
    const args = [
      ...hardware.split(/\s+/),
      ...boot,
      "-append",
      `talos.platform=${platform} ${kernelArguments}`,
    ];
    const log = openSync(`${this.directory}/console.log`, "w");
    this.#qemu = spawn("qemu-system-x86_64", args, {
      cwd: this.directory,
      stdio: ["pipe", log, log],
    });
    closeSync(log);
  }

  /** Runs commands in QEMU's monitor. Ctrl-A C switches between it and the console. */
  public monitor(...commands: readonly string[]): void {
    this.#qemu?.stdin?.write(`\u0001c${commands.join("\n")}\n\u0001c`);
  }

  /** Runs a scenario, and then powers off. Prints the end of the console after an error. */
  public async during(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      console.log(this.console().split("\n").slice(-40).join("\n"));
      throw error;
    } finally {
      await this.powerOff();
    }
  }

  public async powerOff(): Promise<void> {
    if (this.#qemu?.kill("SIGKILL") === true) await once(this.#qemu, "exit");
  }

  /** The output of the node and of QEMU since the power-on. */
  public console(): string {
    return this.#qemu === undefined ? "" : readFileSync(`${this.directory}/console.log`, "utf8");
  }

  async #prints(text: string, withinSeconds: number): Promise<boolean> {
    const isPrinted = (): boolean => this.console().includes(text);
    await until(() => Promise.resolve(isPrinted() || this.#qemu?.exitCode !== null), withinSeconds);
    return isPrinted();
  }
}
