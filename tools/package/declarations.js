"use strict";
const path = require("node:path");
const ts = require("typescript");
const { compilerOptions } = require("../../tsconfig.json");
const { publicModules, relativeName, root, talosSdk } = require("./modules.js");

/** The type declarations of the public modules, by path in the package. `make check` checks the types. */
function declarations() {
  const sdk = path.join(talosSdk, "index.ts");
  const { options } = ts.convertCompilerOptionsFromJson(
    {
      ...compilerOptions,
      types: ["node"],
      paths: { "@pulumiverse/talos": [path.join(root, sdk)] },
      noEmit: false,
      noCheck: true,
      declaration: true,
      emitDeclarationOnly: true,
      rootDir: ".",
      outDir: "lib",
    },
    root,
  );
  const files = new Map();
  const sources = publicModules().map((file) => path.join(root, file));
  const { diagnostics } = ts
    .createProgram(sources, options)
    .emit(undefined, (name, text, _mark, _onError, [source]) => {
      const own = relativeName(sdk, path.relative(root, source.fileName));
      files.set(path.relative(root, name), text.replaceAll('"@pulumiverse/talos"', `"${own}"`));
    });
  if (diagnostics.length > 0) {
    throw new Error(ts.formatDiagnostics(diagnostics, ts.createCompilerHost(options)));
  }
  return files;
}

module.exports = { declarations };
