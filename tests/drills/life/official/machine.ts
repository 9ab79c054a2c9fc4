import { randomUUID } from "node:crypto";
import { copyFileSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { run } from "../../grounds/daemons/command";
import { createDisk, Qemu } from "../../grounds/qemu/qemu";
import { lease, openRouter, routerAddress, tapDevice } from "../../grounds/qemu/router";
import type { Choices } from "./choices";

export const firmware = {
  code: "/usr/share/OVMF/OVMF_CODE_4M.fd",
  variables: "/usr/share/OVMF/OVMF_VARS_4M.fd",
} as const;

export const isoName = "talos.iso";
export const diskSerial = "SYSTEM";

export const machineMemoryGiB = ({ apps }: Pick<Choices, "apps">): number =>
  apps.length === 0 ? 8 : 12;

/** Sparse, and large enough for the volumes of further applications. */
const diskGiB = 500;

const masquerade = `table ip lan {
  chain postrouting {
    type nat hook postrouting priority 100
    iifname ${tapDevice} masquerade
  }
}
`;

/**
 * A home router in the drill's namespace, so the commands reach the node at its own address.
 * The names of Let's Encrypt lead to the router: cert-manager would register an account, also without a certificate.
 */
export async function openHomeNetwork(): Promise<void> {
  if (process.env["ROOTLESSKIT_STATE_DIR"] === undefined)
    throw new Error("this would change the machine's network. Fix: make drill NAME=official");
  await openRouter(["--local=/letsencrypt.org/", `--address=/letsencrypt.org/${routerAddress}`]);
  await run("nft", [masquerade]);
  writeFileSync("/proc/sys/net/ipv4/ip_forward", "1");
}

/** A PC as docs/start/machines.md describes it: UEFI without Secure Boot, and an empty disk before the USB stick. */
export class Machine extends Qemu {
  public async powerOn(memoryGiB: number): Promise<void> {
    await createDisk(`${this.directory}/disk`, diskGiB);
    copyFileSync(firmware.variables, `${this.directory}/variables`);
    // The image writes only to the screen. Its boot stub takes further kernel arguments from SMBIOS.
    this.start(`-accel kvm -cpu host -smp ${Math.min(4, availableParallelism())} -m ${memoryGiB}G
      -uuid ${randomUUID()} -vga std -smbios type=11,value=io.systemd.stub.kernel-cmdline-extra=console=ttyS0
      -drive if=pflash,format=raw,read-only=on,file=${firmware.code} -drive if=pflash,format=raw,file=variables
      -drive id=disk,if=none,format=raw,discard=unmap,file=disk
      -device scsi-hd,drive=disk,serial=${diskSerial},wwn=0x5000000000000001,bootindex=0
      -drive id=iso,if=none,format=raw,read-only=on,file=${isoName}
      -device qemu-xhci -device usb-storage,id=stick,drive=iso,removable=on,bootindex=1
      -device virtio-net-pci,netdev=lan,mac=${lease.mac},romfile=`);
  }

  public removeStick(): void {
    this.monitor("device_del stick");
  }
}
