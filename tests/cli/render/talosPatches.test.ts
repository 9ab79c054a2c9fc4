import {
  copyFileSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { program, root } from "../../../base/root";
import { finished } from "../../support/engine";

const directory = mkdtempSync(path.join(tmpdir(), "hybrid-render-"));
for (const name of ["Pulumi.yaml", "package.json"])
  copyFileSync(path.join(root, name), path.join(directory, name));
// The command takes `talos-config` only from the project, and `make test` builds no `talosctl`.
symlinkSync(path.join(root, ".tools"), path.join(directory, ".tools"));
afterAll(() => {
  rmSync(directory, { recursive: true });
});

it.each([
  ["accepts a setting of Talos", "{ sysctls: { vm.max_map_count: '262144' } }", 0, ""],
  ["rejects a misspelt setting", "{ sysctlz: { a: '1' } }", 2, "sysctlz"],
])("hybrid render %s in talosPatches", async (_, machine, expectedCode, message) => {
  const stackFile = readFileSync(path.join(root, "Pulumi.prod.yaml"), "utf8");
  const patches = `  hybrid:talosPatches: { all: [{ machine: ${machine} }] }\n`;
  writeFileSync(path.join(directory, "Pulumi.own.yaml"), `${stackFile}${patches}`);
  const args = [...program("cli/main.ts"), "render", "--stack", "own"];
  const { code, stdout, stderr } = await finished(process.execPath, args, {
    cwd: directory,
    env: process.env,
  });
  expect(stdout).not.toContain("not validated");
  expect(code).toBe(expectedCode);
  expect(stderr).toContain(message);
});
