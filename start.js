"use strict";
/*
 * Runs TypeScript sources without a build. Pulumi loads this file, and gets the outputs of the project's index.ts.
 * `node start.js <file> [argument…]` runs a file of hybrid.
 */
const { existsSync } = require("node:fs");
const path = require("node:path");
const { isPackage, moduleOf } = require("./tools/loader/typescript.js");

if (require.main === module) {
  const [file = "index.ts", ...rest] = process.argv.slice(2);
  const program = moduleOf(path.resolve(__dirname, file));
  process.argv = [process.argv[0], program, ...rest];
  require(program);
} else {
  // The engine starts a program in the directory of its project.
  const index = path.resolve(isPackage || existsSync("index.ts") ? "." : __dirname, "index.ts");
  if (!existsSync(index)) {
    process.stderr.write(`${index}: does not exist. Fix: hybrid init\n`);
    process.exit(1);
  }
  // Pulumi warns of each undefined output, such as that of a service which the stack does not have.
  const defined = (outputs) =>
    Object.fromEntries(Object.entries(outputs ?? {}).filter(([, value]) => value !== undefined));
  const program = require(index);
  // Pulumi calls an exported function.
  module.exports =
    typeof program === "function" ? async () => defined(await program()) : defined(program);
}
