import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../base/root";

/* A clone with a stub for tsc, which rejects the word "wrong" in custom/. */

let checkout: string;

function write(name: string, text: string): void {
  const file = path.join(checkout, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text, { mode: 0o755 });
}

const options = (): { cwd: string; env: NodeJS.ProcessEnv; encoding: "utf8" } => ({
  cwd: checkout,
  env: { PATH: `${checkout}/bin:${process.env["PATH"] ?? ""}` },
  encoding: "utf8",
});
const git = (...args: readonly string[]): string =>
  execFileSync(
    "git",
    ["-c", "user.name=test", "-c", "user.email=test@example.org", ...args],
    options(),
  );

function check(): string {
  const { status, stdout, stderr } = spawnSync("tools/scripts/programTypes.sh", options());
  expect(stdout).toBe("");
  if (status !== 0) return stderr;
  return stderr === "" ? "skipped" : "passed";
}

beforeEach(() => {
  checkout = mkdtempSync(path.join(tmpdir(), "hybrid types "));
  for (const name of ". base catalog components config migrations platform policies sdks".split(
    " ",
  )) {
    write(`${name}/index.ts`, "");
  }
  for (const name of ["api.ts", "program.ts", "package-lock.json", "tsconfig.json"])
    write(name, "{}");
  for (const name of ["programTypes.sh", "step.sh", "tsconfig.program.json"]) {
    cpSync(path.join(root, "tools/scripts", name), path.join(checkout, "tools/scripts", name));
  }
  write("bin/tsc", "#!/bin/sh\n! grep -rs wrong custom\n");
  git("init", "--quiet");
  git("add", ".");
  git("commit", "--message", "release");
  git("update-ref", "refs/remotes/origin/main", "HEAD");
});

afterEach(() => {
  rmSync(checkout, { recursive: true, force: true });
});

it("skips a clone in which only a stack file has changed", () => {
  write("Pulumi.mine.yaml", "config: {}");
  expect(check()).toBe("skipped");
});

it("checks each edit once, also a committed one", () => {
  write("components/index.ts", "first");
  expect([check(), check()]).toEqual(["passed", "skipped"]);
  write("components/index.ts", "other");
  git("commit", "--all", "--message", "edit");
  expect([check(), check()]).toEqual(["passed", "skipped"]);
});

it("checks an archive without Git once", () => {
  rmSync(path.join(checkout, ".git"), { recursive: true });
  expect([check(), check()]).toEqual(["passed", "skipped"]);
});

it("fails until an error in custom/ is corrected", () => {
  write("custom/index.ts", "wrong");
  expect(check()).toContain("custom/index.ts:wrong");
  expect(check()).toContain("--skip-types");
  write("custom/index.ts", "right");
  expect(check()).toBe("passed");
});
