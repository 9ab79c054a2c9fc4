import { readFileSync } from "node:fs";
import path from "node:path";
import { runSync } from "../../../../base/processes";
import { searchPath } from "../daemons/prerequisites";

/** The cgroup v2 of this process. Empty on a machine without that hierarchy. */
export function unifiedCgroup(): string {
  const mountPoint = /^\S+ (\S+) cgroup2 /m.exec(readFileSync("/proc/mounts", "utf8"))?.[1];
  const own = /^0::(.*)/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  return mountPoint === undefined ? "" : path.join(mountPoint, own ?? "");
}

/** The kernel changes the first two itself. A read of the last has an effect. */
const notSettings = "ns_last_pid|perf_event_max_sample_rate|stat_refresh";

/** The sysctls and links of this machine, and the lines that a script of Bash prints. */
export function stateWith(more: string, ...args: readonly string[]): ReadonlySet<string> {
  const script = `
    find /proc/sys -type f -perm -600 | grep -vE '${notSettings}' | xargs grep -s ''
    set -e
    ${more}
    ip -brief address
    ip route`;
  const { code, stdout, stderr } = runSync("bash", ["-o", "pipefail", "-c", script, ...args], {
    env: { PATH: searchPath },
  });
  if (code !== 0) throw new Error(`the state of this machine is not readable: ${stderr}`);
  return new Set(stdout.split("\n"));
}

/** The sysctls, cgroups, BPF objects and links of this machine, a line for each. */
export const machineState = (cgroup: string): ReadonlySet<string> =>
  stateWith(
    `find "$0" -type d
    grep -H '' "$0/cgroup.subtree_control" /proc/mounts | grep -E 'cgroup|bpf'
    for kind in prog map link; do bpftool $kind show | sed -nE "s/^([0-9]+: +\\S+).*/BPF $kind \\1/p"; done`,
    cgroup,
  );

/** A module that the kernel has loaded adds its own sysctls. */
export const changes = (
  before: ReadonlySet<string>,
  after: ReadonlySet<string>,
): readonly string[] => [
  ...[...before].filter((line) => !after.has(line)).map((line) => `was ${line}`),
  ...[...after]
    .filter((line) => !before.has(line) && !line.startsWith("/proc/sys/"))
    .map((line) => `is ${line}`),
];
