"use strict";
/*
 * Prints what a release must keep, for tests/compatibility:
 *   node tools/package/report.js api       the entry points, the exports of api.ts and their properties
 *   node tools/package/report.js exports   the exports of the public files of catalog/, components/ and config/
 * It reads the clone in the working directory.
 */
const { readFileSync } = require("node:fs");
const path = require("node:path");
const ts = require("typescript");

const entries = Object.keys(JSON.parse(readFileSync("package.json", "utf8")).exports);
const isFile = (entry) => /^\.\/(catalog|components|config)\//.test(entry);

function exportsOf(files) {
  const { compilerOptions } = JSON.parse(readFileSync("tsconfig.json", "utf8"));
  const { options } = ts.convertCompilerOptionsFromJson(compilerOptions, process.cwd());
  const program = ts.createProgram(files, { ...options, types: ["node"] });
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
      const isAlias = exported.flags & ts.SymbolFlags.Alias;
      const symbol = isAlias ? checker.getAliasedSymbol(exported) : exported;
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
  const files = entries
    .filter(isFile)
    .map((entry) => path.normalize(`${entry}.ts`))
    .sort();
  return exportsOf(files).symbols.flatMap((symbols, index) =>
    symbols.length === 0 ? [] : `${files[index]}: ${symbols.map(({ name }) => name).join(" ")}`,
  );
}

const report = { api, exports: exportsByFile }[process.argv[2]];
if (report === undefined) {
  process.stderr.write("Usage: node tools/package/report.js api|exports\n");
  process.exitCode = 2;
} else {
  process.stdout.write(`${report().join("\n")}\n`);
}
