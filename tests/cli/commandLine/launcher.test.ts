import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { run as runProgram } from "../../../base/processes";
import { program, root } from "../../../base/root";
import { engines } from "../../../package.json";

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

it("prints no stack trace if the reader of its output has left", async () => {
  const { stderr } = await runProgram(process.execPath, [...program("cli/main.ts"), "--help"], {
    onStart: (child) => child.stdout?.destroy(),
  });
  expect(stderr).not.toContain("EPIPE");
});

describe("where npm lacks the project's Node.js", () => {
  function start(version: string) {
    const directory = at(version);
    for (const name of [
      "hybrid",
      "Makefile",
      "tools/scripts/variables.mk",
      ...["step", "requirements", "projectNode", "nodeVersion"].map(
        (name) => `tools/scripts/${name}.sh`,
      ),
    ]) {
      cpSync(path.join(root, name), path.join(directory, name));
    }
    const files = {
      "package.json": "",
      "package-lock.json": "",
      npm: 'mkdir -p node_modules/.bin; [ "$1" = install ]',
      node: `case $1 in --version) echo v${version} ;; --print) echo ${parseInt(version)} ;; *) echo "$2" ;; esac`,
    };
    for (const [name, text] of Object.entries(files)) {
      writeFileSync(path.join(directory, name), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
    }
    const env = { PATH: `${directory}:/usr/bin:/bin` };
    return spawnSync("./hybrid", [], { cwd: directory, env, encoding: "utf8" });
  }

  it("runs with the one on PATH", () => {
    expect(start("26.0.0")).toMatchObject({ status: 0, stdout: "cli/main.ts\n" });
  });

  it.each([
    ["24.24.0", "Node.js 26 or newer: found v24.24.0"],
    ["18.19.0", `Node.js ${engines.node.replace(">=", "")} or newer: found v18.19.0`],
  ])("refuses Node.js %s", (version, message) => {
    expect(start(version)).toMatchObject({
      status: 2,
      stdout: "",
      stderr: expect.stringContaining(message) as string,
    });
  });
});
