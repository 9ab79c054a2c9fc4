"use strict";
/*
 * Prints tests/compatibility/api.txt: the entry points, the exports of api.ts and their properties.
 * It reads the clone in the working directory.
 */
const { readFileSync } = require("node:fs");
const path = require("node:path");
const ts = require("typescript");

const entries = Object.keys(JSON.parse(readFileSync("package.json", "utf8")).exports);

const resolved = (checker, symbol) =>
  symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;

function exportsOf(file) {
  const { compilerOptions } = JSON.parse(readFileSync("tsconfig.json", "utf8"));
  const { options } = ts.convertCompilerOptionsFromJson(compilerOptions, process.cwd());
  // `node_modules` can be a link to that of another clone.
  const paths = { ...options.paths, "@pulumiverse/talos": [path.resolve("sdks/talos/index.ts")] };
  const program = ts.createProgram([file], { ...options, paths, types: ["node"] });
  const checker = program.getTypeChecker();
  const symbols = checker
    .getExportsOfModule(checker.getSymbolAtLocation(program.getSourceFile(file)))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  return { checker, symbols };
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
  const { checker, symbols } = exportsOf("api.ts");
  return [
    ...entries.map((entry) => `entry ${entry}`),
    ...symbols.flatMap((exported) => {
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

process.stdout.write(`${api().join("\n")}\n`);
