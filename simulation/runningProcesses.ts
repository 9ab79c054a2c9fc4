import { readFileSync, readdirSync } from "node:fs";

/** A process of this machine. */
export interface RunningProcess {
  readonly pid: number;
  readonly parent: number;
  readonly command: readonly string[];
}

/**
 * The fields of `/proc/<pid>/stat` after the name, which can contain spaces. The first field is the state.
 *
 * @throws Error if the process does not exist
 */
export function statOf(pid: number): readonly string[] {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  return stat.slice(stat.lastIndexOf(")") + 2).split(" ");
}

function runningProcess(pid: number): readonly RunningProcess[] {
  try {
    const parent = Number(statOf(pid)[1]);
    return [{ pid, parent, command: readFileSync(`/proc/${pid}/cmdline`, "utf8").split("\0") }];
  } catch {
    // The process has ended in the meantime.
    return [];
  }
}

export const runningProcesses = (): readonly RunningProcess[] =>
  readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .flatMap((pid) => runningProcess(Number(pid)));

/** Processes and all their descendants, parents first. */
export function withDescendants(
  all: readonly RunningProcess[],
  ancestors: readonly RunningProcess[],
): readonly RunningProcess[] {
  const found = [...ancestors];
  // The loop also visits the appended processes.
  for (const { pid } of found) found.push(...all.filter(({ parent }) => parent === pid));
  return found;
}
