"use strict";
/*
 * Prints what a release must keep, for tests/compatibility:
 *   node tools/package/report.js api       the entry points, the exports of api.ts and their properties
 *   node tools/package/report.js exports   the exports of the files of released/
 *   node tools/package/report.js types     the types of all these exports, and of the modules of guide.txt, as JSON
 *   node tools/package/report.js types <file>…   the types of these modules only
 * It reads the clone in the working directory.
 */
const { existsSync, readFileSync, readdirSync } = require("node:fs");
const path = require("node:path");
const ts = require("typescript");
const { typeGraph } = require("./typeGraph.js");

const entries = Object.keys(JSON.parse(readFileSync("package.json", "utf8")).exports);
const isFile = (entry) => /^\.\/(catalog|components|config)\//.test(entry);
const isScript = (file) => /^(cli|lab)\/\w+\/(main|restore)\.ts$/.test(file);
const aliases = () =>
  readdirSync("released", { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts") && !isScript(file))
    .sort();
const guideModules = () =>
  readFileSync("tests/compatibility/guide.txt", "utf8").match(/^\w.*/gm) ?? [];

const resolved = (checker, symbol) =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

function exportsOf(names) {
  const files = names.map((name) => (existsSync(`released/${name}`) ? `released/${name}` : name));
  const { compilerOptions } = JSON.parse(readFileSync("tsconfig.json", "utf8"));
  const { options } = ts.convertCompilerOptionsFromJson(compilerOptions, process.cwd());
  // `node_modules` can be a link to that of another clone.
  const paths = { ...options.paths, "@pulumiverse/talos": [path.resolve("sdks/talos/index.ts")] };
  const program = ts.createProgram(files, { ...options, paths, types: ["node"] });
  const checker = program.getTypeChecker();
  const of = (file) =>
    checker
      .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  return { checker, symbols: files.map(of) };
}

/** Not private, and not inherited from Pulumi's classes or from the language. */
const isOwnAndPublic = ({ name, declarations = [] }) =>
  /^[a-z]/i.test(name) &&
  declarations.every(
    (one) =>
      !one.getSourceFile().fileName.includes("node_modules/") &&
      !(ts.getCombinedModifierFlags(one) & ts.ModifierFlags.NonPublicAccessibilityModifier),
  );

function api() {
  const { checker, symbols } = exportsOf(["api.ts"]);
  return [
    ...entries.filter((entry) => !isFile(entry)).map((entry) => `entry ${entry}`),
    ...symbols[0].flatMap((exported) => {
      const { name } = exported;
      const symbol = resolved(checker, exported);
      const value = symbol.flags & ts.SymbolFlags.Value ? [`value ${name}`] : [];
      if (!(symbol.flags & ts.SymbolFlags.Type)) return value;
      const properties = checker
        .getPropertiesOfType(checker.getDeclaredTypeOfSymbol(symbol))
        .filter(isOwnAndPublic)
        .map((property) => property.name);
      return [...value, ["type", name, ...properties.sort()].join(" ")];
    }),
  ];
}

function exportsByFile() {
  const publicFiles = aliases();
  return exportsOf(publicFiles).symbols.flatMap((symbols, index) =>
    symbols.length === 0
      ? []
      : `${publicFiles[index]}: ${symbols.map(({ name }) => name).join(" ")}`,
  );
}

function keptModules() {
  const modules = {
    ".": "api.ts",
    "./features": "features/index.ts",
    "./talos": "sdks/talos/index.ts",
  };
  return [...aliases(), ...guideModules(), ...entries.flatMap((entry) => modules[entry] ?? [])];
}

function types() {
  const given = process.argv.slice(3);
  const files = given.length > 0 ? given : keptModules();
  const { checker, symbols } = exportsOf(files);
  const exported = symbols.flatMap((ofFile, index) =>
    ofFile.map((symbol) => [`${files[index]}: ${symbol.name}`, resolved(checker, symbol)]),
  );
  return [JSON.stringify(typeGraph(checker, exported))];
}

const report = { api, exports: exportsByFile, types }[process.argv[2]];
if (report === undefined) {
  process.stderr.write("Usage: node tools/package/report.js api|exports|types [file…]\n");
  process.exitCode = 2;
} else {
  process.stdout.write(`${report().join("\n")}\n`);
}
