import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import path from "node:path";
import { command } from "../../../cli/base/command/runMain";
import { root } from "../../../base/root";
import { LabError } from "../../../lab/lab";
import { exclusively } from "../../../lab/supervisor/supervisorSocket";
import { type Bench, durationText, rounds } from "../harness/bench";
import { currentCommit } from "../harness/runner/record";
import { base } from "./baseTimes";
import { commands } from "./commandTimes";
import { firstRuns } from "./firstRuns";
import { growth } from "./growth";
import { idleLab } from "./idleLab";
import { type Conditions, pageOf, type Result, tableOf } from "./page";
import { pipeline } from "./pipelineTimes";
import { policyPack } from "./policyPack";
import { preview } from "./previewTimes";
import { readme } from "./readmeTimes";
import { restore } from "./restoreTimes";
import { status } from "./statusTimes";
import { tests } from "./testTimes";
import { waiting } from "./waitingTimes";

/* `make bench`: writes docs/development/benchmarks.md. With a name as its argument, it only prints the figures of that benchmark. */

const onPage: readonly Bench[] = [
  readme,
  waiting,
  restore,
  preview,
  base,
  pipeline,
  commands,
  status,
];

const onlyByName: readonly Bench[] = [policyPack, growth, idleLab, tests, ...firstRuns];

const benchDirectory = path.join(root, ".lab", "bench");

/** Prints the figures at once, so that the failure of a later benchmark does not lose them. */
async function measure({ name, method, run }: Bench, interruption: AbortSignal): Promise<Result> {
  const directory = path.join(benchDirectory, name);
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  try {
    const say = (line: string): void => void process.stderr.write(`${name}: ${line}\n`);
    const start = performance.now();
    const result = { name, method, figures: await run(directory, say, interruption) };
    interruption.throwIfAborted();
    say(`done in ${durationText((performance.now() - start) / 1_000)}`);
    process.stdout.write(`${tableOf([result])}\n\n`);
    return result;
  } catch (error) {
    throw interruption.aborted ? new LabError(`${name}: interrupted`) : error;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function benchNamed(wanted: string): Bench {
  const all = [...onPage, ...onlyByName];
  const bench = all.find(({ name }) => name === wanted);
  if (bench !== undefined) return bench;
  const names = all.map(({ name }) => name).join(", ");
  throw new LabError(`NAME: must be one of ${names}, got ${wanted}`);
}

/** Some benchmarks measure `HEAD` and others the working tree, so the two must be equal. */
function currentConditions(): Conditions {
  const commit = currentCommit();
  if (commit.endsWith("+")) {
    throw new LabError(
      "make bench: the page names one commit, but the tree has uncommitted changes. Fix: commit them, or print one benchmark with NAME=<name>",
    );
  }
  return {
    commit,
    day: new Date().toISOString().slice(0, 10),
    cores: availableParallelism(),
    processor: cpus()[0]?.model ?? "an unknown processor",
    nodeVersion: process.versions.node,
    rounds,
  };
}

async function writePage(interruption: AbortSignal): Promise<void> {
  const conditions = currentConditions();
  const results: Result[] = [];
  for (const bench of onPage) results.push(await measure(bench, interruption));
  const file = path.join(root, "docs", "development", "benchmarks.md");
  writeFileSync(file, pageOf(conditions, results, onlyByName));
}

command(async (interruption) => {
  const [name] = process.argv.slice(2);
  await exclusively(benchDirectory, "make bench", async () => {
    if (name === undefined) await writePage(interruption);
    else await measure(benchNamed(name), interruption);
  });
  return 0;
});
