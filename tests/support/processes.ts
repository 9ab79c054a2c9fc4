import { runningProcesses, withDescendants } from "../../simulation/runningProcesses";

/** PIDs of the direct and indirect children of a process. */
export function descendants(pid: number): number[] {
  const all = runningProcesses();
  const started = withDescendants(
    all,
    all.filter((one) => one.pid === pid),
  );
  return started.slice(1).map((one) => one.pid);
}

/** The PIDs whose processes still run. */
export function stillRunning(pids: readonly number[]): number[] {
  const alive = new Set(runningProcesses().map(({ pid }) => pid));
  return pids.filter((pid) => alive.has(pid));
}
