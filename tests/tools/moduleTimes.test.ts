import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../config/base/root";

let clone: string;
const tool = ".tools/bin/gofakes3";
const dayOf = (day: number): Date => new Date(Date.UTC(2020, 0, day));

function write(name: string, text: string): void {
  mkdirSync(path.dirname(path.join(clone, name)), { recursive: true });
  writeFileSync(path.join(clone, name), text);
}

function git(args: readonly string[], day = 1): void {
  const identity = ["-c", "user.name=a", "-c", "user.email=a@example.org"];
  const env = { PATH: process.env["PATH"], GIT_COMMITTER_DATE: dayOf(day).toISOString() };
  execFileSync("git", [...identity, ...args], { cwd: clone, env });
}

function commit(day: number): void {
  git(["add", "tools"]);
  git(["commit", "--message", "change"], day);
}

function build(day: number): void {
  write(tool, "");
  utimesSync(path.join(clone, tool), dayOf(day), dayOf(day));
}

function moveModules(day: number): void {
  mkdirSync(path.join(clone, "tools/go"));
  git(["mv", "tools/pulumi", "tools/object-store", "tools/go"]);
  commit(day);
}

function isUpToDate(): boolean {
  const { status, stderr } = spawnSync("make", ["--question", "--old-file=go", tool], {
    cwd: clone,
    env: { PATH: process.env["PATH"] },
    // Bash reads its startup files if its input is a socket.
    stdio: ["ignore", "ignore", "pipe"],
  });
  expect(String(stderr)).toBe("");
  return status === 0;
}

beforeEach(() => {
  clone = mkdtempSync(path.join(tmpdir(), "hybrid-module-times-"));
  for (const name of ["Makefile", "tools/scripts/variables.mk", "tools/scripts/moduleTimes.js"]) {
    cpSync(path.join(root, name), path.join(clone, name));
  }
  for (const name of ["pulumi/go.mod", "object-store/go.mod", "object-store/go.sum"]) {
    write(`tools/${name}`, name);
  }
  git(["init", "--quiet"]);
  commit(1);
  build(2);
});

afterEach(() => {
  rmSync(clone, { recursive: true });
});

it("a tool stays up to date after the move of its module", () => {
  moveModules(3);
  expect(isUpToDate()).toBe(true);
});

it("a tool that was outdated before the move is built", () => {
  write("tools/object-store/go.mod", "newer");
  commit(3);
  moveModules(4);
  expect(isUpToDate()).toBe(false);
});

it.each([
  ["committed", true],
  ["uncommitted", false],
])("a tool is built after a change that follows the move: %s", (_, isCommitted) => {
  moveModules(3);
  write("tools/go/object-store/go.mod", "newer");
  if (isCommitted) commit(4);
  expect(isUpToDate()).toBe(false);
});
