import { execFileSync } from "node:child_process";
import { globSync, readFileSync, statSync } from "node:fs";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { preProcessFile } from "typescript";
import { root } from "../../config/base/root";
import type { TypeGraph } from "../support/typeBreaks";

const read = (file: string): Buffer => readFileSync(path.join(root, file));
const stat = (file: string) => statSync(path.join(root, file), { throwIfNoEntry: false });

/** These are started, and export nothing. */
const scripts = ["{cli,lab}/*/main.ts", "cli/appBackups/restore.ts"];

const modules = globSync("**/*.*", { cwd: path.join(root, "released"), exclude: scripts })
  .map((file) => file.replace(/\.ts$/, ""))
  .sort();

const hasSource = (name: string): boolean =>
  ["", ".ts", "/index.ts"].some((end) => stat(name + end)?.isFile());

const graphs = globSync("tests/compatibility/{*/guide,50898b88/types}.json.gz", { cwd: root }).map(
  (file) => JSON.parse(String(gunzipSync(read(file)))) as TypeGraph,
);

/** Each recorded export of the kinds, as its module and its name. */
const recordedExports = (...kinds: readonly ("values" | "types")[]): readonly string[][] =>
  [...new Set(graphs.flatMap((graph) => kinds.flatMap((kind) => Object.keys(graph[kind]))))].map(
    (line) => line.split(".ts: "),
  );

it("released/ has the modules of the package, and each module of a guide that has moved", () => {
  const ofPackage = String(read("tests/compatibility/50898b88/exports.txt")).match(
    /^.+(?=\.ts:)/gm,
  );
  const moved = recordedExports("values", "types")
    .map(([file = ""]) => file)
    .filter((file) => !hasSource(file));
  expect(modules).toEqual([...new Set([...(ofPackage ?? []), ...moved])].sort());
});

describe("tests/compatibility/guide.txt", () => {
  const listed: readonly string[] =
    String(read("tests/compatibility/guide.txt")).match(/^\w.*/gm) ?? [];

  it("lists only sources", () => {
    expect(listed.filter((file) => !hasSource(file))).toEqual([]);
  });

  it("lists each module that 'Add a feature' links, and the files of its folder of builders", () => {
    const [section = ""] =
      /^## Add a feature\n[^]*?^## /m.exec(String(read("CONTRIBUTING.md"))) ?? [];
    const linked = section.match(/(?<=]\()[\w/]+\.ts(?=\))/g) ?? [];
    const folders = section.match(/(?<=`)config\/[\w/]+\/(?=`)/g) ?? [];
    const named = [
      ...linked,
      ...folders.flatMap((folder) => globSync(`${folder}*.ts`, { cwd: root })),
    ];
    expect(named).toContain("config/base/kubernetes/object.ts");
    expect(named.filter((file) => !listed.includes(file) && !stat(`released/${file}`))).toEqual([]);
  });
});

it("each script in released/ starts by its former path", () => {
  const files = globSync(scripts, { cwd: path.join(root, "released") });
  const input = `const { moduleOf } = require("./tools/loader/typescript.js");
    ${JSON.stringify(files)}.map((file) => require.resolve(moduleOf(process.cwd() + "/" + file))).join("\\n")`;
  const found = String(execFileSync(process.execPath, ["-p"], { cwd: root, input }));
  expect(files).toContain("cli/preview/main.ts");
  expect(found.trim().split("\n")).toEqual(files.map((file) => path.join(root, "released", file)));
});

it("no new folder has the path of a released module", () => {
  const folders = modules.filter((name) => stat(name)?.isDirectory());
  expect(folders).toEqual(["catalog/apps", "components/vault"]);
});

it.each([
  ["config", 10],
  ["components", 7],
])("the top of %s/ has at most %i sources: a helper belongs in a folder", (folder, limit) => {
  expect(globSync("*.ts", { cwd: path.join(root, folder) }).length).toBeLessThanOrEqual(limit);
});

describe.each(["../../", "hybrid/"])("in a clone, %s… has each released value", (prefix) => {
  const isReached = (file: string): boolean =>
    prefix === "../../" || /^(catalog|components|config)\//.test(file);
  const recorded = recordedExports("values")
    // It listed our own drills.
    .filter(([file = "", name]) => isReached(file) && name !== "serviceDrills")
    .map(([file = "", name = ""]) => [prefix + file.replace(/\/index$/, ""), name] as const);

  it("with the loader of the program", () => {
    const input = `require("../../tools/loader/typescript.js");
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
  const input = `require("./tools/loader/typescript.js");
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
    target.startsWith("released/") || (hasSource(`released/${target}`) && !hasSource(target));
  const found = files.flatMap((file) =>
    preProcessFile(String(read(file)), true, true)
      .importedFiles.map(({ fileName }) => fileName)
      .filter((name) => name.startsWith(".") && isAlias(path.join(file, "..", name)))
      .map((name) => `${file}: ${name}`),
  );
  expect(files).toContain("cli/main.ts");
  expect(found).toEqual([]);
});
