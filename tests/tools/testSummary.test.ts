import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run } from "../../base/processes";
import { root } from "../../base/root";

const cwd = mkdtempSync(path.join(tmpdir(), "summary-"));
afterAll(() => {
  rmSync(cwd, { recursive: true });
});

const results = {
  success: true,
  numPassedTests: 5,
  numFailedTests: 0,
  numRuntimeErrorTestSuites: 0,
  numPendingTests: 2,
  numTodoTests: 1,
};

it("counts skipped tests in the last line of a group, and before the last line of .ci/run", async () => {
  for (const file of [".ci/run", "tools/scripts/testSummary.js"])
    cpSync(path.join(root, file), path.join(cwd, file));
  mkdirSync(path.join(cwd, ".tools/log"), { recursive: true });
  writeFileSync(path.join(cwd, "jest.json"), JSON.stringify(results));
  const summary = "@node tools/scripts/testSummary.js . | tee .tools/log/summary";
  writeFileSync(
    path.join(cwd, "Makefile"),
    `test:; ${summary}-program\ntest-lab:; ${summary}-lab\n`,
  );
  const { code, stdout } = await run("bash", [".ci/run"], {
    cwd,
    env: { PATH: process.env["PATH"] },
  });
  const group = "5 passed, 0 failed, 3 skipped\n";
  expect([code, stdout]).toEqual([0, `${group}${group}6 skipped\n10 passed, 0 failed\n`]);
});
