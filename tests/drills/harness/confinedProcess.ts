import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";
import { searchPath } from "../grounds/daemons/prerequisites";

export interface Confinement {
  /** Directories and files that the process sees at other paths: source by absolute target. */
  readonly mounts: Readonly<Record<string, string>>;
  readonly env?: Readonly<Record<string, string>>;
  readonly logFile: string;
}

/** A running program. */
export interface Stoppable {
  stop(): Promise<void>;
}

/** The user and group of a confined process. Outside, they are those of the drill. */
export const confinedId = 1000;

/** Binds each pair of arguments before `--`, then runs the rest. */
const mountScript = `mount -t tmpfs tmpfs /run
while [ "$1" != -- ]; do [ -e "$1" ] || mkdir -p "$1"; mount --bind "$2" "$1"; shift 2; done
shift; exec "$@"`;

/**
 * Starts a program as an ordinary user with its own mounts and an empty `/run`, in the network of the lab.
 * The kernel kills it when the drill exits.
 */
export function startConfined(
  command: readonly string[],
  { mounts, env, logFile }: Confinement,
): Stoppable {
  const mounting = ["--map-root-user", "--mount", "sh", "-ec", mountScript, "sh"];
  const user = ["unshare", `--map-user=${confinedId}`, `--map-group=${confinedId}`];
  const child = ["setpriv", "--pdeathsig", "KILL", ...command];
  const args = [...mounting, ...Object.entries(mounts).flat(), "--", ...user, ...child];
  const log = openSync(logFile, "a", 0o600);
  const started = spawn("unshare", args, {
    env: { PATH: searchPath, ...env },
    stdio: ["ignore", log, log],
  });
  closeSync(log);
  const exited = once(started, "exit");
  return {
    stop: async () => {
      started.kill("SIGKILL");
      await exited;
    },
  };
}
