"use strict";
/*
 * Writes lib/, the compiled code and the types of the package. npm runs it as `prepare`: before `npm pack`, and when it
 * installs a Git URL. It must run with the owner's Node, which can be version 20.
 */
const { mkdirSync, rmSync, symlinkSync, writeFileSync } = require("node:fs");
const path = require("node:path");

/** `npm install` in a clone runs `prepare` too, but a clone runs its sources. */
function isInstallationOfClone({ npm_command: command, npm_config_local_prefix: prefix }) {
  return ["install", "ci"].includes(command) && prefix === path.join(__dirname, "..", "..");
}

function build() {
  const modules = require("./modules.js");
  const { declarations } = require("./declarations.js");
  const files = [...modules.compileModules(), ...declarations()];
  rmSync(path.join(modules.root, "lib"), { recursive: true, force: true });
  for (const [name, text] of files) {
    const file = path.join(modules.root, name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
}

/** npm links only the commands of dependencies. The fixes in messages name `hybrid`. */
function linkCommand() {
  const link = path.join(__dirname, "..", "..", "node_modules", ".bin", "hybrid");
  mkdirSync(path.dirname(link), { recursive: true });
  rmSync(link, { force: true });
  symlinkSync(path.join("..", "..", "hybrid"), link);
}

try {
  if (isInstallationOfClone(process.env)) linkCommand();
  else build();
} catch (error) {
  process.stderr.write(`${error.message}\n`);
  process.exitCode = 1;
}
