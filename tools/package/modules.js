"use strict";
/* Finds and compiles the modules of the package: its public ones, and all that they load or start. */
const { existsSync, readFileSync, readdirSync, statSync } = require("node:fs");
const path = require("node:path");
const ts = require("typescript");
const { entries } = require("../loader/entries.js");
const { transpile } = require("../loader/typescript.js");

const root = path.join(__dirname, "..", "..");
const manifest = require("../../package.json");

const filesIn = (folder) =>
  readdirSync(path.join(root, folder), { recursive: true })
    .filter((name) => name.endsWith(".ts"))
    .map((name) => path.join(folder, name));

const talosSdk = "sdks/talos";

/** The modules that an owner can import. They and their imports get type declarations. */
const publicModules = () =>
  Object.values(entries)
    .filter((source) => source.endsWith(".ts"))
    .map((source) => path.normalize(source));

/** No import names these. */
const entryPoints = () => [
  "cli/main.ts",
  "policies/index.ts",
  ...filesIn("platform/features").filter((file) =>
    /^platform\/features\/[^/]+\/(component|rules|doctor|command|purge|backup|loss|up|lab)\.ts$/.test(
      file,
    ),
  ),
];

const isTestCode = (file) => /(^|\/)tests\//.test(file);

/** Files that the package has at the same path as a clone. All others are in lib/. */
const staysInPlace = (file) => file === "package.json" || file.startsWith("tools/");

const packagePath = (file) =>
  staysInPlace(file) ? file : path.join("lib", file.replace(/\.ts$/, ".js"));

/** The file of the clone that a module name means. Undefined for a package, or a module of Node. */
function resolve(name, from) {
  const own = name.replace(/^@pulumiverse\/talos/, talosSdk);
  if (own === name && !name.startsWith(".")) {
    const [dependency] = /^(@[^/]+\/)?[^/]+/.exec(name);
    if (
      name.startsWith("node:") ||
      dependency in { ...manifest.dependencies, ...manifest.peerDependencies }
    ) {
      return undefined;
    }
    throw new Error(
      `${from}: imports ${name}, which the package does not install. Fix: add it to 'dependencies' in package.json`,
    );
  }
  const base = own === name ? path.join(path.dirname(from), name) : own;
  const file = [`${base}.ts`, base, path.join(base, "index.ts")].find((one) =>
    statSync(path.join(root, one), { throwIfNoEntry: false })?.isFile(),
  );
  if (file === undefined) throw new Error(`${from}: imports ${name}, which does not exist`);
  return file;
}

/** The name under which the packaged form of `from` finds that of `file`. */
function relativeName(file, from) {
  const name = path.relative(path.dirname(packagePath(from)), packagePath(file));
  return name.startsWith(".") ? name : `./${name}`;
}

/** The module names in calls of `require` and `require.resolve`, last first. Texts, such as scripts for pods, have none. */
function requiredNames(code) {
  const tree = ts.createSourceFile("module.js", code, ts.ScriptTarget.Latest);
  const names = [];
  const visit = (node) => {
    const [name] = ts.isCallExpression(node) ? node.arguments : [];
    if (
      name &&
      ts.isStringLiteral(name) &&
      /^require(\.resolve)?$/.test(node.expression.getText(tree))
    ) {
      names.unshift({ name: name.text, start: name.getStart(tree), end: name.end });
    }
    ts.forEachChild(node, visit);
  };
  visit(tree);
  return names;
}

/** A file that `program()` of base/root.ts starts as a process. */
const startedFile = /"((?:cli|lab|simulation)\/[\w/]+\.ts)"/g;

/** A script that `scriptFile()` of base/kubernetes/scriptFile.ts reads beside its module. */
const scriptBeside = /\bscriptFile\(\s*__dirname,\s*"([\w.]+)"/g;

/**
 * @returns the text of each file in lib/, by its path in the package
 * @throws Error if a module needs a test, a drill, or a package that only a clone has
 */
function compileModules() {
  const compiled = new Map();
  const add = (file, importers) => {
    if (staysInPlace(file) || compiled.has(packagePath(file))) return;
    if (isTestCode(file)) {
      throw new Error(
        `${[...importers, file].join(" → ")}: the package has neither tests nor drills. Fix: move what both need to a file of its own`,
      );
    }
    const source = readFileSync(path.join(root, file), "utf8");
    const code = file.endsWith(".ts") ? transpile(source, file, { isPublished: true }) : source;
    const needed = [...code.matchAll(startedFile)]
      .map(([, started]) => started)
      .filter((started) => existsSync(path.join(root, started)));
    let text = code;
    for (const { name, start, end } of requiredNames(code)) {
      const other = resolve(name, file);
      if (other === undefined) continue;
      needed.push(other);
      text = `${text.slice(0, start)}"${relativeName(other, file)}"${text.slice(end)}`;
    }
    compiled.set(packagePath(file), text);
    for (const [, name] of source.matchAll(scriptBeside)) {
      const script = path.join(path.dirname(file), name);
      compiled.set(packagePath(script), readFileSync(path.join(root, script), "utf8"));
    }
    for (const other of needed) add(other, [...importers, file]);
  };
  for (const file of [...publicModules(), ...entryPoints()]) add(file, []);
  return compiled;
}

module.exports = { compileModules, publicModules, relativeName, root, talosSdk };
