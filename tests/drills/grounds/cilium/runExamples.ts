import { randomBytes } from "node:crypto";
import { mkdirSync, readdirSync, rmdirSync } from "node:fs";
import path from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../../base/messageOf";
import { run } from "../../../../base/processes";
import { holdSocket } from "../../../../lab/supervisor/supervisorSocket";
import { options, runDrills } from "../daemons/run";
import { cannotRun, type Drill, type Interruptible } from "../../harness/drill";
import { removeAtExit } from "../realNode/cgroups";
import { changes, machineState, unifiedCgroup } from "./machine";
import { exitIfOnlyPrerequisites } from "../../harness/missing";

/** The kernel does not say which drill a BPF object belongs to, so only one runs Cilium at a time. */
async function takeTurn(): Promise<void> {
  for (let waited = 0; ; waited += 1) {
    const turn = await holdSocket("\0hybrid-cilium", () => undefined);
    // The kernel frees the socket when this process ends.
    if (turn?.unref()) return;
    if (waited % 60 === 0) console.log("waiting for another drill of Cilium …");
    await sleep(1_000);
  }
}

const drillOf = (
  name: string,
  cluster: readonly string[],
  parent: string,
): Drill<Interruptible> => ({
  name,
  description: "the example runs on real agents, and leaves this machine as it was",
  run: async (context) => {
    const before = machineState(parent);
    const directory = path.join(parent, `hybrid-cilium-${randomBytes(4).toString("hex")}`);
    removeAtExit([{ controllers: "", directory }]);
    mkdirSync(directory);
    const args = [
      ...cluster,
      ...process.argv.filter((one) => one === "--release"),
      ...(options.logs === undefined ? [] : ["--logs", path.join(options.logs, name)]),
    ];
    const command = [process.execPath, ...args, "--example", name, "--cgroup", directory];
    const { code } = await run("setpriv", ["--pdeathsig", "TERM", ...command], {
      stdio: "inherit",
    });
    context.check("exit code of the scenarios above", code, 0);
    for (const one of readdirSync(directory, { withFileTypes: true })) {
      if (one.isDirectory()) rmdirSync(path.join(directory, one.name));
    }
    rmdirSync(directory);
    // The kernel frees BPF objects some seconds after their namespaces.
    await context.eventually(
      "changed sysctls, cgroups, BPF objects and links",
      [],
      () => changes(before, machineState(parent)),
      60,
    );
  },
});

/**
 * Runs a program for each example, in a cgroup of its own, and sets the exit code.
 *
 * @param cluster the arguments of Node for that program
 * @param missing what this machine lacks
 */
export function runExamples(
  names: readonly string[],
  cluster: readonly string[],
  missing: readonly string[],
): void {
  exitIfOnlyPrerequisites(() => missing);
  if (missing.length > 0) {
    console.error(`This drill cannot run here:\n${missing.map((one) => `  ${one}`).join("\n")}`);
    process.exitCode = cannotRun;
    return;
  }
  const drills = names.map((name) => drillOf(name, cluster, unifiedCgroup()));
  takeTurn()
    .then(() => runDrills(new AbortController(), drills))
    .then(
      (code) => (process.exitCode = code),
      (error: unknown) => {
        console.error(messageOf(error));
        process.exitCode = 1;
      },
    );
}
