import { closeSync, existsSync, openSync, readFileSync } from "node:fs";
import { totalmem, userInfo } from "node:os";
import { runSync } from "../../../../base/processes";
import { searchPath } from "../../grounds/daemons/prerequisites";
import { choicesIn } from "./choices";
import { firmware, machineMemoryGiB } from "./machine";

/**
 * The options of RootlessKit: namespaces without root, whose route out is a user's process. Ubuntu allows user
 * namespaces to this program, but not to `unshare`.
 */
export const namespaces: readonly string[] =
  "--net=slirp4netns --disable-host-loopback --copy-up=/etc --copy-up=/run --pidns".split(" ");

const programs = "qemu-system-x86_64 rootlesskit slirp4netns dnsmasq nft ip script".split(" ");

/** For what runs beside the VM: Pulumi, its plugins, the program and the policy pack. */
const workstationMemoryGiB = 3;

/** That of this machine, or the limit of the drill's cgroup. Without a limit, Node reports 0 or a huge number. */
const usableMemoryGiB = (): number =>
  Math.min(totalmem(), process.constrainedMemory() || Infinity) / 2 ** 30;

/** What this machine lacks, with its fix. Without the memory or KVM, it looks no further. */
export function missingForOfficial({
  kvm = "/dev/kvm",
  processors = "/proc/cpuinfo",
  memoryGiB = usableMemoryGiB(),
  env: variables = process.env,
} = {}): readonly string[] {
  const neededGiB = machineMemoryGiB(choicesIn(variables)) + workstationMemoryGiB;
  if (memoryGiB < neededGiB) {
    return [
      `memory: expected at least ${neededGiB} GiB for the VM and Pulumi, got ${Math.floor(memoryGiB * 10) / 10} GiB. Fix: use a machine with 16 GB, such as GitHub's runner for public repositories`,
    ];
  }
  try {
    closeSync(openSync(kvm, "r+"));
  } catch (error) {
    return [
      `KVM: not usable, got ${(error as NodeJS.ErrnoException).code}. Fix: use a machine with KVM, as a user who may write to ${kvm}`,
    ];
  }
  // A KVM that works in software, such as PVM, opens too, but boots only kernels that are made for it.
  if (!/\b(vmx|svm)\b/.test(readFileSync(processors, "utf8"))) {
    return [
      `KVM: not usable, got neither vmx nor svm in ${processors}. Fix: use an x86-64 machine with hardware virtualization`,
    ];
  }
  const env = { ...process.env, PATH: searchPath };
  const absent = [
    ...programs.filter((name) => runSync("sh", ["-c", `command -v ${name}`], { env }).code !== 0),
    ...Object.values(firmware).filter((file) => !existsSync(file)),
  ];
  if (absent.length > 0)
    return [`${absent.join(", ")}: missing. Fix: sudo tools/scripts/packages.sh official`];
  const { code, stderr } = runSync("rootlesskit", [...namespaces, "true"], { env });
  if (code === 0) return [];
  return [
    `namespaces: not allowed, got ${stderr.trim().split("\n").at(-1)}. Fix: give ${userInfo().username} a range in /etc/subuid and /etc/subgid, and access to /dev/net/tun`,
  ];
}
