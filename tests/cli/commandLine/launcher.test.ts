import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../config/root";

/* ./hybrid in a clone whose Makefile and Node.js only print what they do. */

const clone = realpathSync(mkdtempSync(path.join(tmpdir(), "hybrid bob's clone-")));
const at = (name: string): string => path.join(clone, name);

afterAll(() => {
  rmSync(clone, { recursive: true });
});

it("installs the packages when they are missing or outdated, and keeps arguments, directory and exit code", () => {
  mkdirSync(at("node_modules/.bin"), { recursive: true });
  cpSync(path.join(root, "hybrid"), at("hybrid"));
  symlinkSync("../../hybrid", at("node_modules/.bin/hybrid"));
  for (const name of ["package.json", "package-lock.json"]) writeFileSync(at(name), "{}");
  writeFileSync(
    at("Makefile"),
    "node_modules/.ready: package-lock.json\n\techo installing; touch $@\n",
  );
  const node = '#!/bin/sh\nprintf "%s|" "$(pwd -P)" "$@"; exit 3\n';
  writeFileSync(at("node_modules/.bin/node"), node, { mode: 0o755 });
  const run = (launcher: string, cwd: string) =>
    spawnSync(launcher, ["lab", "a b"], { cwd, encoding: "utf8" });
  const result = (cwd: string, stderr: string) => ({
    status: 3,
    stdout: `${cwd}|${at("start.js")}|cli/main.ts|lab|a b|`,
    stderr,
  });

  expect(run("./hybrid", clone)).toMatchObject(result(clone, "installing\n"));
  expect(run(at("node_modules/.bin/hybrid"), "/")).toMatchObject(result("/", ""));
  utimesSync(at("node_modules/.ready"), 0, 0);
  expect(run("./hybrid", clone)).toMatchObject(result(clone, "installing\n"));
});
