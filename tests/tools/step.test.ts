import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { finished, root } from "../support/engine";

const cwd = mkdtempSync(path.join(tmpdir(), "hybrid-step-"));
const script = path.join(root, "tools/scripts/step.sh");
const step = ["tool", "building a tool (minutes, once)", "make again"];

afterAll(() => {
  rmSync(cwd, { recursive: true, force: true });
});

it("prints the duration of a step, and writes its output to the log", async () => {
  const env = { ...process.env, PROGRESS_SECONDS: "0" };
  const { code, stdout } = await finished(script, [...step, "echo", "built"], { cwd, env });
  expect(code).toBe(0);
  expect(stdout).toMatch(/^building a tool \(minutes, once\) …\nbuilding a tool: \d+ s\n$/);
  expect(readFileSync(path.join(cwd, ".tools/log/tool.log"), "utf8")).toBe("built\n");
});

it("returns the exit code of a failed step, and prints its output", async () => {
  const command = ["sh", "-c", "echo broken; exit 3"];
  const { code, stderr } = await finished(script, [...step, ...command], { cwd, env: process.env });
  expect(code).toBe(3);
  expect(stderr).toMatch(/^broken\nbuilding a tool: failed after .*next: make again\n$/s);
});

it("prints the progress of a long step until the script is killed", async () => {
  const env = { ...process.env, PROGRESS_SECONDS: "1" };
  const untilRemoval = ["sh", "-c", 'while [ -d "$0" ]; do sleep 0.1; done', cwd];
  const child = spawn(script, [...step, ...untilRemoval], { cwd, env });
  let stdout = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    const isFirst = !stdout.includes("running");
    stdout += text;
    if (isFirst && stdout.includes("running")) child.kill("SIGKILL");
  });
  // The output closes only after the process that prints the progress has ended.
  await once(child, "close");
  expect(stdout).toMatch(/\nbuilding a tool: running for \d+ s …\n/);
  expect(child.signalCode).toBe("SIGKILL");
});
