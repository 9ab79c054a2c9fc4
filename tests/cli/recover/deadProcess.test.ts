import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeadLocalProcess } from "../../../cli/stack/state/lock";
import { run } from "../../../config/base/processes";
import { statOf } from "../../../simulation/runningProcesses";

const isDead = (pid: number): boolean => isDeadLocalProcess({ host: hostname(), pid });

async function untilState(pid: number, state: string): Promise<void> {
  while (statOf(pid)[0] !== state) await sleep(10);
}

/** Calls `check` with a process whose parent never collects its children, like the first process of some containers. */
async function withUncollectedProcess(check: (pid: number) => Promise<void>): Promise<void> {
  const controller = new AbortController();
  let end: Promise<unknown> | undefined;
  const pid = await new Promise<number>((resolve) => {
    // The child prints its pid only once `sleep` has replaced the shell, which would collect it.
    const child = `until grep -qx sleep /proc/$PPID/comm; do :; done; echo $$; exec sleep 600`;
    end = run("sh", ["-c", `sh -c '${child}' & exec sleep 600`], {
      signal: controller.signal,
      interrupts: "group",
      onOutput: (text) => {
        resolve(Number(text));
      },
    });
  });
  try {
    await check(pid);
  } finally {
    if (statOf(pid)[0] !== "Z") process.kill(pid, "SIGKILL");
    controller.abort();
    await end;
  }
}

describe("the holder of a lock", () => {
  it("is dead after a kill, even if no parent has collected it", () =>
    withUncollectedProcess(async (pid) => {
      expect(isDead(pid)).toBe(false);
      process.kill(pid, "SIGKILL");
      await untilState(pid, "Z");
      expect(isDead(pid)).toBe(true);
    }));

  it("is not dead while it is suspended, such as by Ctrl-Z", () =>
    withUncollectedProcess(async (pid) => {
      process.kill(pid, "SIGSTOP");
      await untilState(pid, "T");
      expect(isDead(pid)).toBe(false);
    }));
});
