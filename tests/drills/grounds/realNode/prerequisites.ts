import { accessSync, constants, readFileSync } from "node:fs";
import { runSync } from "../../../../base/processes";
import { programNames } from "../../../../lab/controlPlane/programs";
import { missingPrerequisites, type Needs } from "../daemons/prerequisites";
import { type Cgroup, missingControllers, ownCgroups } from "./cgroups";

export const realNodeNeeds = {
  commands: { nsenter: "util-linux", flock: "util-linux", pivot_root: "util-linux" },
  programs: ["kubectl", "talos-config", ...programNames],
} as const satisfies Needs;

function isWritable({ directory }: Cgroup): boolean {
  try {
    accessSync(directory, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

const succeeds = (program: string, ...args: readonly string[]): boolean =>
  runSync(program, args).code === 0;

function missingPrivileges(): readonly string[] {
  const hasAllUsers = /^\s*0\s+0\s+4294967295/.test(readFileSync("/proc/self/uid_map", "utf8"));
  if (process.getuid?.() !== 0 || !hasAllUsers) {
    return ["root: only the machine's root can give a node its users; run the drill as root"];
  }
  const cgroups = ownCgroups();
  const controllers = missingControllers(cgroups).join(", ");
  if (controllers !== "") {
    return [`cgroup v1: lacks ${controllers}; use a VM with systemd.unified_cgroup_hierarchy=0`];
  }
  if (!cgroups.every(isWritable)) return ["/sys/fs/cgroup: is read-only; use a VM"];
  const asNobody = ["--reuid=65534", "--regid=65534", "--clear-groups"];
  const mount = ["unshare", "--map-root-user", "--mount", "--pid", "--fork", "--mount-proc"];
  if (succeeds("setpriv", ...asNobody, ...mount, "true")) return [];
  return ["user namespaces: not allowed for users other than root; use a VM that allows them"];
}

/** Everything that a real node needs and this machine lacks, each with its fix; empty if it can run. */
export function missingForRealNode({ commands, programs = [], ...more }: Needs = {}): string[] {
  const missing = missingPrerequisites({
    ...more,
    commands: { ...realNodeNeeds.commands, ...commands },
    programs: [...realNodeNeeds.programs, ...programs],
  });
  if (process.platform !== "linux") return missing;
  const sources = {
    "apt-get": "the node's packages are those of Debian; use Debian 12",
    micromamba: "the kubelet is that of conda-forge; see https://mamba.readthedocs.io",
  };
  return [
    ...missing,
    ...Object.entries(sources)
      .filter(([name]) => !succeeds(name, "--version"))
      .map(([name, fix]) => `${name}: missing; ${fix}`),
    ...missingPrivileges(),
  ];
}
