import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { dumpCommands } from "../../../platform/backups/model/dumpSteps";

/* The printed commands in a shell, with a function in the place of `hybrid`. */

const database = { app: "db", container: "db", image: "postgres:17.6" };

let cwd: string;
beforeEach(() => (cwd = mkdtempSync(path.join(tmpdir(), "dump-"))));
afterEach(() => {
  rmSync(cwd, { recursive: true });
});

const shell = (hybrid: string, command: string) =>
  spawnSync("sh", ["-c", `hybrid() { ${hybrid}; }; ${command}`], { cwd, encoding: "utf8" });
const saves = (stack: string, hybrid: string): boolean =>
  shell(hybrid, dumpCommands(database, stack).save).status === 0;
const loaded = (stack: string): string => shell("cat", dumpCommands(database, stack).load).stdout;

it.each(["return 1", "exit 130"])("repeats a dump that has ended with '%s'", (end) => {
  expect([saves("main", `echo half; ${end}`), loaded("main")]).toEqual([false, ""]);
  expect([saves("main", "echo rows"), loaded("main")]).toEqual([true, "rows\n"]);
});

it("overwrites no dump", () => {
  expect([saves("main", "echo rows"), saves("main", "echo empty")]).toEqual([true, false]);
  expect(loaded("main")).toBe("rows\n");
});

it("keeps the dumps of two stacks apart, however a stack is named", () => {
  expect([saves("main", "echo a"), saves("organization/hybrid/b", "echo b")]).toEqual([true, true]);
  expect([loaded("main"), loaded("b")]).toEqual(["a\n", "b\n"]);
});
