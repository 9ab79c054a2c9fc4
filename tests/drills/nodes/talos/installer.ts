import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { run } from "../../grounds/daemons/command";
import { type Image, newImage } from "../../grounds/daemons/registry/image";
import { createDisk } from "../../grounds/qemu/qemu";

/** Without a gap: STATE would take it and the number of META, which Talos then writes to the wrong partition. */
export const installedPartitions = `label: gpt
name=EFI, type=uefi, start=1MiB, size=2100MiB
name=META, start=2101MiB, size=1MiB
`;

/** The size of the disk for which the installer has a partition table. */
export const installedGiB = 100;

/** A GPT is in the first and the last MiB of its disk. */
const lastMiB = installedGiB * 1_024 - 1;

const script = `#!/busybox sh
set -e
echo "installer got $2"
echo "kexec_load_disabled is $(/busybox cat /proc/sys/kernel/kexec_load_disabled)"
disk=\${2#--disk=}
/busybox dd if=/last of="$disk" bs=1M seek=${lastMiB} conv=fsync
/busybox dd if=/first of="$disk" bs=1M conv=fsync
/busybox partprobe "$disk"
`;

/** A stand-in for Talos's installer. It prints the disk that it gets, and writes the partition table to it. */
export async function installerImage(busybox: string): Promise<Image> {
  const files = "/run/installer";
  mkdirSync(`${files}/bin`, { recursive: true });
  await createDisk(`${files}.disk`, installedGiB, installedPartitions);
  for (const [name, skip] of Object.entries({ first: 0, last: lastMiB })) {
    await run("dd", [
      `if=${files}.disk`,
      `of=${files}/${name}`,
      "bs=1M",
      "count=1",
      `skip=${skip}`,
    ]);
  }
  copyFileSync(busybox, `${files}/busybox`);
  writeFileSync(`${files}/bin/installer`, script);
  await run("tar", ["-cf", `${files}.tar`, "--mode=755", "-C", files, "."]);
  return newImage(readFileSync(`${files}.tar`));
}
