import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { availableParallelism, cpus } from "node:os";
import path from "node:path";
import { command } from "../../cli/base/command/runMain";
import { root } from "../../config/base/root";
import { LabError } from "../../lab/lab";
import { exclusively } from "../../lab/supervisor/supervisorSocket";
import type { Bench } from "../harness/bench";
import { preview } from "./commandTimes";
import { firstRuns } from "./firstRuns";
import { labTimes } from "./labTimes";
import { policyPack } from "./policyPack";
import { growth, plain, release } from "./ratios";
import { restore } from "./restoreTimes";
import { status } from "./statusTimes";
import { tests } from "./testTimes";
import { waiting } from "./waitingTimes";

/* `make bench`: runs the short benchmarks, or the one in the arguments, and updates docs/development/benchmarks.md. */

const benches: readonly Bench[] = [
  release,
  plain,
  growth,
  policyPack,
  preview,
  status,
  waiting,
  labTimes,
  restore,
];

/** They take much longer than all others together, and run only by name. */
const longBenches: readonly Bench[] = [tests, ...firstRuns];

/** Replaces a section of a document, or appends it. */
function withSection(document: string, title: string, text: string): string {
  const heading = `\n## ${title}\n`;
  const start = document.indexOf(heading);
  const section = `${heading}\n${text.trim()}\n`;
  if (start < 0) return document + section;
  const next = document.indexOf("\n## ", start + 1);
  return document.slice(0, start) + section + (next < 0 ? "" : document.slice(next));
}

async function measure(
  { name, title, run }: Bench,
  directory: string,
  interruption: AbortSignal,
): Promise<void> {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  try {
    const say = (line: string): void => void process.stderr.write(`${name}: ${line}\n`);
    const text = await run(directory, say, interruption);
    interruption.throwIfAborted();
    const day = new Date().toISOString().slice(0, 10);
    const processor = cpus()[0]?.model ?? "an unknown processor";
    const hardware = `${availableParallelism()} cores of ${processor}`;
    const file = path.join(root, "docs", "development", "benchmarks.md");
    const page = readFileSync(file, "utf8");
    // The introduction names the usual hardware.
    const isUsual = page.split("\n## ", 1).join("").includes(hardware);
    const section = `Measured on ${day} with Node ${process.version}${isUsual ? "" : `, on ${hardware}`}.\n\n${text}`;
    process.stdout.write(`${section}\n`);
    writeFileSync(file, withSection(page, title, section));
  } catch (error) {
    throw interruption.aborted ? new LabError(`${name}: interrupted`) : error;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

command(async (interruption) => {
  const [chosen] = process.argv.slice(2);
  const all = [...benches, ...longBenches];
  const found = chosen === undefined ? benches : all.filter(({ name }) => name === chosen);
  if (found.length === 0) {
    const names = all.map(({ name }) => name).join(", ");
    throw new LabError(`NAME: must be one of ${names}, got ${chosen ?? ""}`);
  }
  const directory = path.join(root, ".lab", "bench");
  await exclusively(directory, "make bench", async () => {
    for (const bench of found) await measure(bench, path.join(directory, bench.name), interruption);
  });
  return 0;
});
