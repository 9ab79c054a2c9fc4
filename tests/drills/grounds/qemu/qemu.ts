import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { run } from "../daemons/command";
import { tapDevice } from "./router";

/** Creates a sparse disk. @param partitions a script of sfdisk */
export async function createDisk(
  file: string,
  sizeGiB: number,
  partitions?: string,
): Promise<void> {
  writeFileSync(file, "");
  truncateSync(file, sizeGiB * 2 ** 30);
  if (partitions !== undefined) await run("sfdisk", ["--no-tell-kernel", file], partitions);
}

/** A VM in the router's LAN. Its files are in one directory. */
export class Qemu {
  #qemu: ChildProcess | undefined;

  public constructor(protected readonly directory: string) {}

  /**
   * @param devices arguments of QEMU, which can use the SCSI controller and the netdev `lan`
   * @param others arguments that may contain spaces
   */
  public start(devices: string, others: readonly string[] = []): void {
    const hardware = `-machine q35
      -nodefaults -display none -serial mon:stdio -device virtio-rng-pci -device virtio-scsi-pci
      -netdev tap,id=lan,ifname=${tapDevice},script=no,downscript=no ${devices}`;
    const log = openSync(`${this.directory}/console.log`, "w");
    this.#qemu = spawn("qemu-system-x86_64", [...hardware.split(/\s+/), ...others], {
      cwd: this.directory,
      stdio: ["pipe", log, log],
    });
    closeSync(log);
  }

  public get isRunning(): boolean {
    return this.#qemu?.exitCode === null && this.#qemu.signalCode === null;
  }

  /** Runs commands in QEMU's monitor. Ctrl-A C switches between it and the console. */
  public monitor(...commands: readonly string[]): void {
    this.#qemu?.stdin?.write(`\u0001c${commands.join("\n")}\n\u0001c`);
  }

  public async powerOff(): Promise<void> {
    if (this.#qemu?.kill("SIGKILL") === true) await once(this.#qemu, "exit");
  }

  /** The output of the node and of QEMU since the power-on. */
  public console(): string {
    return this.#qemu === undefined ? "" : readFileSync(`${this.directory}/console.log`, "utf8");
  }
}
