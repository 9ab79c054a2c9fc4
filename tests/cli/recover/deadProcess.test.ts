import fs from "node:fs";
import { hostname } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";
import { isDeadLocalProcess } from "../../../cli/stack/state/lock";
import { run } from "../../../base/processes";
import { statOf } from "../../../simulation/runningProcesses";

const isDead = (pid: number): boolean => isDeadLocalProcess({ host: hostname(), pid });

async function untilState(pid: number, state: string): Promise<void> {
  while (statOf(pid)[0] !== state) await sleep(10);
}

/** Calls `check` with a process whose parent never reaps its children, like PID 1 of some containers. */
async function withUnreapedProcess(check: (pid: number) => Promise<void>): Promise<void> {
  // The child prints its pid only once `sleep` has replaced the shell, which would reap it.
  const child = `until grep -qx sleep /proc/$PPID/comm; do :; done; echo $$; exec sleep 600`;
  let group: number | undefined;
  let end: Promise<unknown> | undefined;
  const pid = await new Promise<number>((resolve, reject) => {
    end = run("sh", ["-c", `sh -c '${child}' & exec sleep 600`], {
      interrupts: "group",
      onStart: (parent) => {
        group = parent.pid;
        parent.stdout?.once("data", (text: Buffer) => {
          resolve(Number(text.toString()));
        });
      },
    }).then(({ output }) => {
      reject(new Error(`the shell has ended: ${output}`));
    }, reject);
  });
  try {
    await check(pid);
  } finally {
    if (group !== undefined) process.kill(-group, "SIGKILL");
    await end;
  }
}

afterEach(() => jest.restoreAllMocks());

describe("the holder of a lock", () => {
  it("is dead after a kill, even if no parent has reaped it", () =>
    withUnreapedProcess(async (pid) => {
      expect(isDead(pid)).toBe(false);
      process.kill(pid, "SIGKILL");
      await untilState(pid, "Z");
      expect(isDead(pid)).toBe(true);
    }));

  it("is not dead while it is suspended, such as by Ctrl-Z", () =>
    withUnreapedProcess(async (pid) => {
      process.kill(pid, "SIGSTOP");
      await untilState(pid, "T");
      expect(isDead(pid)).toBe(false);
    }));

  it("is not dead if only its main thread has ended", () => {
    jest.spyOn(fs, "readFileSync").mockReturnValueOnce("State:\tZ (zombie)\nThreads:\t2\n");
    expect(isDead(process.pid)).toBe(false);
  });
});
