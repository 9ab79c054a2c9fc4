import { spawn } from "node:child_process";
import { once } from "node:events";
import { identityOf, isAlive } from "../../supervisor/processIdentity";

it("distinguishes a process from a later one with the same pid", async () => {
  // The command line is empty for a moment after the start, but not once the program has answered.
  const child = spawn("cat");
  child.stdin.write("\n");
  await once(child.stdout, "data");
  const identity = identityOf(child.pid ?? 0);
  if (identity === undefined) throw new Error("the process has no identity");
  expect(isAlive(identity)).toBe(true);
  expect(isAlive({ ...identity, startTicks: `${identity.startTicks}1` })).toBe(false);
  expect(isAlive({ ...identity, commandLine: "etcd" })).toBe(false);
  child.kill("SIGKILL");
  await once(child, "exit");
  expect(isAlive(identity)).toBe(false);
});
