import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run, runSync } from "../../../../base/processes";
import { program, root } from "../../../../base/root";
import { drills } from "../../harness/registry";
import { ProcessorTime, type Times } from "../../harness/runner/processorTime";
import {
  currentCommit,
  hasPassedAt,
  readRecord,
  record,
  recordFile,
  type Row,
} from "../../harness/runner/record";
import { chainsOf, runChains } from "../../harness/runner/schedule";

let directory: string;
let file: string;
beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid-runner-"));
  mkdirSync(path.join(directory, "tests/drills"), { recursive: true });
  file = path.join(directory, "tests/drills/results.tsv");
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const row: Row = {
  drill: "b",
  commit: "0123abcd",
  ended: "2026-01-02T03:04Z",
  outcome: "passed",
  checks: 5,
  processorSeconds: 6,
};

describe("the record", () => {
  it("keeps only the latest result of each drill, sorted by name", () => {
    const latest: readonly Row[] = [
      { ...row, drill: "a" },
      { ...row, outcome: "failed" },
    ];
    for (const one of [row, ...latest]) record(file, one);
    writeFileSync(file, readFileSync(file, "utf8").replaceAll("\n", "\r\n"));
    expect([...readRecord(file).values()]).toEqual(latest);
  });

  it.each(["passed", "failed"] as const)("keeps a drill that has %s and cannot run", (outcome) => {
    const notRun: Row = { ...row, commit: "4567cdef", outcome: "not run" };
    for (const one of [notRun, { ...row, outcome }, notRun]) record(file, one);
    expect([...readRecord(file).values()]).toEqual([{ ...row, outcome }]);
  });

  it("refuses a line that is no result", () => {
    writeFileSync(file, "\n=======\n");
    expect(() => {
      record(file, row);
    }).toThrow("results.tsv:2: not a result, got '======='");
  });

  it("has rows only for drills that exist", () => {
    const names = drills.map(({ name }) => name);
    expect([...readRecord(recordFile).keys()].filter((one) => !names.includes(one))).toEqual([]);
  });

  it("stays current when it is committed, but not after another change", () => {
    const commit = (): unknown =>
      runSync(
        "sh",
        [
          "-c",
          "git init -q; git add .; git -c user.name=a -c user.email=a@example.org commit -qm a",
        ],
        { cwd: directory },
      );
    writeFileSync(path.join(directory, "source"), "1");
    commit();
    const passed = { ...row, commit: currentCommit(directory) };
    record(file, passed);
    commit();
    expect(hasPassedAt(currentCommit(directory), passed)).toBe(true);
    expect(hasPassedAt(passed.commit, { ...passed, outcome: "not run" })).toBe(false);
    writeFileSync(path.join(directory, "source"), "2");
    const changed = currentCommit(directory);
    expect(hasPassedAt(changed, { ...passed, commit: changed })).toBe(false);
    commit();
    expect(hasPassedAt(currentCommit(directory), passed)).toBe(false);
  });
});

describe("the order", () => {
  it("has drills without a result first, then the chain with the oldest one", () => {
    const due = [
      { name: "c", follows: "b" },
      { name: "a" },
      { name: "b" },
      { name: "new", follows: "not-due" },
    ];
    const rows = new Map(
      Object.entries({ a: { ended: "2025" }, b: { ended: "2026" }, c: { ended: "2024" } }),
    );
    expect(chainsOf(due, rows).map((chain) => chain.map(({ name }) => name).join())).toEqual([
      "new",
      "b,c",
      "a",
    ]);
  });

  it("gives the rest of a failed chain a new lab, and starts nothing after a stop", async () => {
    const [stop, labs] = [new AbortController(), [] as string[]];
    await runChains([["a", "b"], ["c", "d"], ["e"]], { jobs: 1, signal: stop.signal }, (chain) => {
      labs.push(chain.join());
      if (chain[0] === "c") stop.abort();
      return Promise.resolve(chain.slice(1));
    });
    expect(labs).toEqual(["a,b", "b", "c,d"]);
  });
});

it("counts the processor time of awaited children once, and that of orphans too", () => {
  const one = (pid: number, parent: number, own: number, children = 0, started = 1): Times => ({
    pid,
    parent,
    started,
    own: own * 100,
    children: children * 100,
  });
  const time = new ProcessorTime(10);
  expect(time.sample([one(10, 1, 1), one(11, 10, 2), one(12, 11, 4), one(20, 1, 50)])).toBe(7);
  // 11 ends after a further second, and 12 becomes an orphan.
  expect(time.sample([one(10, 1, 1, 3), one(12, 1, 6)])).toBe(10);
  // A foreign process has the number of 12.
  expect(time.sample([one(10, 1, 2, 3), one(12, 1, 90, 0, 2)])).toBe(11);
});

it("records a drill whose tools cannot be built as not run", async () => {
  writeFileSync(path.join(directory, "make"), "#!/bin/sh\nexit 2\n", { mode: 0o755 });
  const { code, stdout } = await run(
    process.execPath,
    [...program("tests/drills/harness/runner/main.ts"), "--name=grow,shrink", "--record", file],
    { cwd: root, env: { ...process.env, PATH: `${directory}:${process.env["PATH"] ?? ""}` } },
  );
  expect([code, stdout.split("\n").at(-2)]).toEqual([3, "0 passed, 0 failed, 2 not run"]);
  expect([...readRecord(file).values()].map(({ outcome }) => outcome)).toEqual([
    "not run",
    "not run",
  ]);
});
