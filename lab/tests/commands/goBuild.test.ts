import { execFileSync, spawnSync, type SpawnSyncReturns } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { root } from "../../../base/root";

const source = (name: string): string => `package ${name}\nconst Text = "original"\n`;
const names = ["a", "b", "c"];
const files = {
  "library/go.mod": "module example.com/library\ngo 1.26\n",
  ...Object.fromEntries(names.map((name) => [`library/pkg/${name}/text.go`, source(name)])),
  "tool/go.mod":
    "module example.com/tool\ngo 1.26\nrequire example.com/library v0.0.0\nreplace example.com/library => ../library\n",
  "tool/main.go": [
    "package main",
    'import "fmt"',
    ...names.map((name) => `import "example.com/library/pkg/${name}"`),
    "func main() { fmt.Println(a.Text, b.Text, c.Text) }",
  ].join("\n"),
};

let directory: string;
const at = (file: string): string => path.join(directory, file);

beforeEach(() => {
  directory = mkdtempSync(path.join(tmpdir(), "hybrid go build-"));
  mkdirSync(at("tmp"));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(path.dirname(at(file)), { recursive: true });
    writeFileSync(at(file), text);
  }
});
afterEach(() => {
  rmSync(directory, { recursive: true, force: true });
});

const trim = (name: string): string =>
  `copy_package example.com/library pkg/${name}\nsed -i s/original/trimmed/ "$package/text.go"\n`;

function build(trimScript: string): SpawnSyncReturns<string> {
  writeFileSync(at("tool/trim.sh"), trimScript);
  return spawnSync(path.join(root, "tools/scripts/goBuild.sh"), ["tool", at("built"), "."], {
    cwd: directory,
    env: { ...process.env, GOPROXY: "off", TMPDIR: at("tmp") },
    encoding: "utf8",
  });
}

it("builds with the trimmed packages, and changes no original", () => {
  expect(build(trim("a") + trim("b"))).toMatchObject({ status: 0, stderr: "" });
  expect(execFileSync(at("built"), { encoding: "utf8" })).toBe("trimmed trimmed original\n");
  for (const [file, text] of Object.entries(files))
    expect(readFileSync(at(file), "utf8")).toBe(text);
  expect(readdirSync(at("tmp"))).toEqual([]);
});

it.each([
  ["a package no longer exists", trim("moved"), 1],
  ["it is interrupted", `${trim("a")}kill -TERM $$`, 130],
])("leaves no tool and no copy if %s", (_, script, code) => {
  expect([build(script).status, existsSync(at("built")), readdirSync(at("tmp"))]).toEqual([
    code,
    false,
    [],
  ]);
});
