"use strict";
/*
 * Registers a loader for TypeScript, so that the program always runs from its current sources. Transpiled files
 * are cached by content in node_modules/.cache. The loader does not check types: `make preview` does.
 */
const { createHash } = require("node:crypto");
const { mkdirSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const Module = require("node:module");
const path = require("node:path");

const root = path.dirname(__dirname);
const cache = path.join(root, "node_modules", ".cache", "hybrid");

/** Exits with a message, without a stack trace. */
function stop(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

const manifest = (directory) =>
  JSON.parse(readFileSync(path.join(directory, "package.json"), "utf8"));

/** Checks the installed packages. A wrong version would cause a misleading error later. */
function checkPackages() {
  const { packages } = JSON.parse(readFileSync(path.join(root, "package-lock.json"), "utf8"));
  for (const name of Object.keys(packages[""].dependencies)) {
    const expected = packages[`node_modules/${name}`];
    if (expected.link === true) continue;
    let found = "none";
    try {
      found = manifest(path.join(root, "node_modules", name)).version.replace(/^v/, "");
    } catch {
      // Reported below.
    }
    if (found !== expected.version) {
      stop(
        `node_modules/${name}: expected version ${expected.version}, got ${found}. Fix: npm install`,
      );
    }
  }
}

const options = {
  swcrc: false,
  sourceMaps: false,
  jsc: {
    target: "es2023",
    parser: { syntax: "typescript", decorators: true },
    // As in tsconfig.json. Otherwise a declared field would erase the output that Pulumi's constructor has set.
    transform: { useDefineForClassFields: false },
  },
  module: { type: "commonjs" },
};

/**
 * The object that swc creates for `import * as fs`. A dynamic provider can use it only if it has the ordinary
 * prototype: Pulumi then serializes a reference to the module instead of its code.
 */
const namespaceObject = /(function _interop_require_wildcard\([^]*? = \{)\s*__proto__: null\s*/;

let swc;
function transpile(source, filename) {
  swc ??= require("@swc/core");
  const { code } = swc.transformSync(source, { ...options, filename });
  return code.replace(namespaceObject, "$1");
}

function compiled(file) {
  const source = readFileSync(file, "utf8");
  const name = createHash("sha256").update(transpiler).update(source).digest("hex");
  const kept = path.join(cache, `${name}.js`);
  try {
    return readFileSync(kept, "utf8");
  } catch {
    // Not cached yet.
  }
  let code;
  try {
    code = transpile(source, file);
  } catch (error) {
    const [explanation] = String(error.message).split("\n\nCaused by");
    stop(
      `${path.relative(root, file)}: not valid TypeScript. Fix: correct this error:\n${explanation}`,
    );
  }
  try {
    mkdirSync(cache, { recursive: true });
    const own = `${kept}.${process.pid}`;
    writeFileSync(own, code);
    renameSync(own, kept);
  } catch {
    // A read-only checkout works without the cache.
  }
  return code;
}

require("./compileCache.js");
require("./quickStart.js");
checkPackages();
/** Everything besides the source that the transpiled code depends on. */
const transpiler =
  manifest(path.join(root, "node_modules", "@swc", "core")).version + readFileSync(__filename);
Module._extensions[".ts"] = (module, file) => module._compile(compiled(file), file);
