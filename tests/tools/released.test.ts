import { execFileSync } from "node:child_process";
import { globSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { preProcessFile } from "typescript";
import { root } from "../../config/base/root";
import type { TypeGraph } from "../support/typeBreaks";

const read = (file: string): Buffer => readFileSync(path.join(root, file));
const stat = (file: string) => statSync(path.join(root, file), { throwIfNoEntry: false });

const modules = globSync("**/*.*", { cwd: path.join(root, "released") })
  .map((file) => file.replace(/\.ts$/, ""))
  .sort();

it("released/ has the recorded modules, and no new one", () => {
  const recorded = String(read("tests/compatibility/fe4f3618/exports.txt"));
  expect(modules).toEqual(recorded.match(/^.+(?=\.ts:)/gm)?.sort());
});

it("no new folder has the path of a released module", () => {
  const folders = modules.filter((name) => stat(name)?.isDirectory());
  expect(folders).toEqual(["catalog/apps", "components/vault"]);
});

it.each([
  ["config", 10],
  ["components", 11],
])("the top of %s/ has at most %i sources: a helper belongs in a folder", (folder, limit) => {
  expect(globSync("*.ts", { cwd: path.join(root, folder) }).length).toBeLessThanOrEqual(limit);
});

describe.each(["../../", "hybrid/"])("in a clone, %s… has each released value", (prefix) => {
  const { values } = JSON.parse(
    String(gunzipSync(read("tests/compatibility/fe4f3618/types.json.gz"))),
  ) as TypeGraph;
  const recorded = Object.keys(values)
    .map((line) => line.split(".ts: "))
    .filter(([file = ""]) => modules.includes(file))
    .map(([file = "", name = ""]) => [prefix + file.replace(/\/index$/, ""), name] as const);

  it("with the loader of the program", () => {
    const input = `require("../../tools/typescript.js");
      ${JSON.stringify(recorded)}.filter(([file, name]) => !(name in require(file))).join(" ")`;
    expect(recorded.length).toBeGreaterThan(modules.length);
    expect(String(execFileSync(process.execPath, ["-p"], { cwd: __dirname, input }))).toBe("\n");
  });

  it("with Jest", () => {
    const missing = recorded.filter(([file, name]) => !(name in jest.requireActual<object>(file)));
    expect(missing).toEqual([]);
  });
});

it("a dynamic provider serializes only the name that it uses of an alias", () => {
  const input = `require("./tools/typescript.js");
    const alias = require("./released/config/stackText");
    require("@pulumi/pulumi").runtime.serializeFunction(() => alias.namespace).then(({ text }) => console.log(text));`;
  expect(String(execFileSync(process.execPath, { cwd: root, input }))).toContain('"hybrid"');
});

// The loaders and the compiler accept the former path of a moved source, so only this test finds it.
it("our code imports sources, and no alias", () => {
  const files = globSync("**/*.{ts,js}", {
    cwd: root,
    exclude: ["**/node_modules", "{bin,custom,dist,examples,lib}"],
  });
  const isAlias = (target: string): boolean =>
    target.startsWith("released/") ||
    (/^(catalog|components|config)\//.test(target) &&
      !["", ".ts", "/index.ts"].some((end) => stat(target + end)?.isFile()));
  const found = files.flatMap((file) =>
    preProcessFile(String(read(file)), true, true)
      .importedFiles.map(({ fileName }) => fileName)
      .filter((name) => name.startsWith(".") && isAlias(path.join(file, "..", name)))
      .map((name) => `${file}: ${name}`),
  );
  expect(files).toContain("cli/main.ts");
  expect(found).toEqual([]);
});
