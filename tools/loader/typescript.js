"use strict";
/*
 * Registers a loader for TypeScript, so that the program always runs from its current sources. Transpiled files
 * are cached by content in node_modules/.cache. The loader does not check types: `hybrid preview` does.
 * The package needs it for the owner's code only. Entry points load this file; `import "hybrid"` does not.
 */
const { createHash } = require("node:crypto");
const { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } = require("node:fs");
const Module = require("node:module");
const path = require("node:path");
const { cache } = require("./compileCache.js");

const root = path.join(__dirname, "..", "..");
const isPackage = !existsSync(path.join(root, "index.ts"));

/** Exits with a message, without a stack trace. */
function stop(message) {
  process.stderr.write(`${message}\n`);
  process.exit(1);
}

const manifest = (directory) =>
  JSON.parse(readFileSync(path.join(directory, "package.json"), "utf8"));

/** Checks the installed packages of a clone. A wrong version would cause a misleading error later. */
function checkPackages() {
  const { packages } = JSON.parse(readFileSync(path.join(root, "package-lock.json"), "utf8"));
  const { dependencies, peerDependencies } = packages[""];
  for (const name of Object.keys({ ...dependencies, ...peerDependencies })) {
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
};

/**
 * The object that swc creates for `import * as fs`. A dynamic provider can use it only if it has the ordinary
 * prototype: Pulumi then serializes a reference to the module instead of its code.
 */
const namespaceObject = /(function _interop_require_wildcard\([^]*? = \{)\s*__proto__: null\s*/;

/** The getter that swc creates for `export *`. With it, a dynamic provider that uses one name would serialize all. */
const starGetter = /(function _export_star\(from, to\)[^]*?get: )/;

/**
 * A file with the first line `// @lazyImports` loads each import when it first reads a name of it. So a part that is
 * off is not loaded. Other files load their imports at once: Pulumi cannot serialize a function with a lazy one.
 */
const lazyImports = (source) => source.startsWith("// @lazyImports") && { patterns: ["."] };

let swc;

/** @param isPublished names the exports in a form that an ES module can import */
function transpile(source, filename, { isPublished = false } = {}) {
  swc ??= require("@swc/core");
  const format = {
    type: "commonjs",
    exportInteropAnnotation: isPublished,
    lazy: lazyImports(source),
  };
  const { code } = swc.transformSync(source, { ...options, module: format, filename });
  return code
    .replace(namespaceObject, "$1")
    .replace(starGetter, "$1Object.getOwnPropertyDescriptor(from, k).get ?? ");
}

/** Everything besides the source that the transpiled code depends on. */
let transpiler;

function compiled(file) {
  transpiler ??= require("@swc/core/package.json").version + readFileSync(__filename);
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
      `${path.relative(isPackage ? "." : root, file)}: not valid TypeScript. Fix: correct this error:\n${explanation}`,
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

/** The file to load for a source file of hybrid. The package has its compiled form in lib/. */
function moduleOf(file) {
  const name = path.relative(root, file);
  if (!isPackage || name.startsWith("..") || !name.endsWith(".ts")) return file;
  if (!existsSync(path.join(root, "lib"))) {
    stop(
      `${path.join(root, "lib")}: does not exist, because npm did not run the build script of the package. ` +
        "Fix: for a Git URL, run 'npm ci --allow-git=root --ignore-scripts=false'. Otherwise install a tarball of 'npm pack --ignore-scripts=false'",
    );
  }
  return path.join(root, "lib", name.replace(/\.ts$/, ".js"));
}

/** In a clone, the name `hybrid` means its sources, as in tsconfig.json. The owner's code then also runs with the package. */
function resolveOwnName() {
  const { entries } = require("./entries.js");
  const resolve = Module._resolveFilename;
  Module._resolveFilename = function (name, parent, ...rest) {
    const own = Object.hasOwn(entries, name) ? path.join(root, entries[name]) : name;
    return resolve.call(this, own, parent, ...rest);
  };
}

require("./quickStart.js");
if (!isPackage) {
  checkPackages();
  resolveOwnName();
}
Module._extensions[".ts"] = (module, file) => module._compile(compiled(file), file);

module.exports = { isPackage, moduleOf, transpile };
