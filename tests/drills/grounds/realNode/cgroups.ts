import { spawn } from "node:child_process";
import { chownSync, existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { Socket } from "node:net";
import path from "node:path";

const mountPoint = "/sys/fs/cgroup";
/** The kubelet does not start without these hierarchies of cgroup v1. */
const required = "cpu cpuacct cpuset memory devices freezer blkio pids name=systemd".split(" ");

/** One hierarchy of cgroup v1, and a cgroup in it. */
export interface Cgroup {
  /** Such as `cpu,cpuacct` or `name=systemd`. */
  readonly controllers: string;
  readonly directory: string;
}

/** The cgroups of this process. */
export const ownCgroups = (): readonly Cgroup[] =>
  [...readFileSync("/proc/self/cgroup", "utf8").matchAll(/^\d+:([^:]+):(.*)$/gm)].map(
    ([, controllers = "", own = ""]) => ({
      controllers,
      directory: path.join(mountPoint, controllers.replace("name=", ""), own),
    }),
  );

export const missingControllers = (cgroups: readonly Cgroup[]): readonly string[] =>
  required.filter((name) => !cgroups.some((one) => one.controllers.split(",").includes(name)));

export const childrenOf = (parents: readonly Cgroup[], name: string): readonly Cgroup[] =>
  parents.map((parent) => ({ ...parent, directory: path.join(parent.directory, name) }));

/** Creates cgroups, in which `owner` can create others. */
export function createCgroups(cgroups: readonly Cgroup[], owner = 0): void {
  for (const { directory } of cgroups) {
    mkdirSync(directory);
    // A new cpuset is empty, and accepts no process.
    for (const name of ["cpuset.cpus", "cpuset.mems"]) {
      const inherited = path.join(directory, "..", name);
      if (existsSync(inherited)) writeFileSync(path.join(directory, name), readFileSync(inherited));
    }
    for (const name of ["", "cgroup.procs", "tasks", "cgroup.clone_children"]) {
      chownSync(path.join(directory, name), owner, owner);
    }
  }
}

/** A cgroup can be removed once its processes have ended. A frozen process does not end. */
const removal = `read -r _
for attempt in $(seq 600); do
  left=
  for one; do
    [ -d "$one" ] || continue
    find "$one" -name freezer.state -exec sh -c 'for state; do echo THAWED >"$state"; done' sh {} +
    find "$one" -depth -type d -exec rmdir {} + || left=1
  done
  [ -n "$left" ] || exit 0
  sleep 0.5
done`;

/**
 * Removes cgroups after the end of this process. Unlike namespaces, they outlive their processes, so another
 * process waits for the end of its input. It is in its own session, which signals to the drill do not reach.
 */
export function removeAtExit(cgroups: readonly Cgroup[]): void {
  const args = ["-c", removal, "sh", ...cgroups.map(({ directory }) => directory)];
  const remover = spawn("sh", args, { detached: true, stdio: ["pipe", "ignore", "ignore"] });
  remover.unref();
  if (remover.stdin instanceof Socket) remover.stdin.unref();
  // A regular end waits for the removal.
  process.once("beforeExit", () => {
    remover.ref();
    remover.stdin.end();
  });
}
