import { closeSync, mkdirSync, openSync } from "node:fs";
import path from "node:path";
import { messageOf } from "../../../../base/messageOf";
import { run } from "../../../../base/processes";
import { program, root } from "../../../../base/root";
import { mountNamespaceCommand } from "../declaredTools";
import { logs } from "../drill";
import { prepareTools } from "../tools";
import type { Result } from "./record";
import type { Chain } from "./schedule";

/** Ends a lab that hangs. */
const limitHours = 6;

/** Two runs of make would build the same files. */
let lastBuild: Promise<unknown> = Promise.resolve();

/** The first drills of a chain whose tools are built. */
async function prepared(chain: Chain, signal: AbortSignal): Promise<Chain> {
  for (const [index, drill] of chain.entries()) {
    const build = lastBuild.then(() => prepareTools(drill, signal));
    lastBuild = build.catch(() => undefined);
    try {
      await build;
    } catch (error) {
      if (!signal.aborted) console.error(`${drill.name}: ${messageOf(error)}`);
      return chain.slice(0, index);
    }
  }
  return chain;
}

/** Runs drills on one lab, in a process of their own. @returns the drills without a result */
export async function runChain(
  chain: Chain,
  signal: AbortSignal,
  report: (result: Result) => void,
): Promise<Chain> {
  const results: Result[] = [];
  const add = (result: Result): void => {
    results.push(result);
    report(result);
  };
  /** An interrupted drill keeps its former result. */
  const unlessStopped = (act: typeof report, result: Result): void => {
    if (!signal.aborted) act(result);
  };
  const endNext = (outcome: Result["outcome"]): void => {
    const drill = chain[results.length]?.name;
    if (drill) unlessStopped(add, { drill, outcome, checks: 0, processorSeconds: 0 });
  };
  const names = (await prepared(chain, signal)).map(({ name }) => name);
  if (names[0] === undefined || signal.aborted) {
    endNext("not run");
    return chain.slice(results.length);
  }
  mkdirSync(logs, { recursive: true });
  const file = path.join(logs, `${names[0]}.log`);
  console.log(`${names.join(", ")}: running, log in ${path.relative(root, file)}`);
  const log = openSync(file, "w");
  const [command, ...args] = [
    ...mountNamespaceCommand(),
    process.execPath,
    ...program("tests/drills/harness/runner/chain.ts"),
  ];
  // A terminal's Ctrl-C reaches the whole group, and so does the abort signal.
  const { code } = await run(command, [...args, logs, ...names], {
    cwd: root,
    stdio: ["ignore", log, log, "ipc"],
    interrupts: "group",
    signal,
    timeoutSeconds: limitHours * 3_600,
    onStart: (child) => child.on("message", add),
  });
  closeSync(log);
  if (results.every(({ outcome }) => outcome === "passed")) {
    const last = results[names.length - 1];
    if (last === undefined) {
      console.log(`${names[results.length] ?? ""}: ended without a result, exit code ${code}`);
      endNext("failed");
    } else if (code !== 0) {
      // Its lab was not removed.
      unlessStopped(report, { ...last, outcome: "failed" });
    }
  }
  return chain.slice(results.length);
}
