"use strict";
const { createRequire } = require("node:module");
const { setFlagsFromString } = require("node:v8");
const { Script } = require("node:vm");
const { default: Runtime } = require("jest-runtime");

// Bytecode serves the next test file too. Optimized code does not, so V8's slowest compiler costs more than it saves.
setFlagsFromString("--no-flush-bytecode --no-turbofan");
// V8 would keep the sandbox of a finished test file for two more garbage collections.
setFlagsFromString("--retain-maps-for-n-gc=0");

/** The compiled modules of this worker, by file. A script has no state: each run of it creates new functions. */
const scripts = new Map();
/** The code of installed packages, by file. Other files can change in watch mode. */
const installed = new Map();
/** By Jest's resolver, which is new after a change of the files: the results of `resolveOnce`. */
const resolutions = new WeakMap();

/** It computes large tables at its first use, and has no other state. So all test files share one copy. */
const sharedModule = "@noble/curves/nist.js";

const mapAt = (map, key) => map.get(key) ?? map.set(key, new Map()).get(key);

/** Jest's own caches build and hash several long keys for each `require`. */
function resolveOnce(resolution) {
  for (const method of ["resolveCjs", "getCjsMockModule", "getCjsModuleId"]) {
    const resolve = resolution[method].bind(resolution);
    const byFile = mapAt(mapAt(resolutions, resolution.resolver), method);
    resolution[method] = (...args) => {
      const [byName, name] = [mapAt(byFile, args.at(-2)), args.at(-1)];
      if (!byName.has(name)) byName.set(name, resolve(...args));
      return byName.get(name);
    };
  }
}

/**
 * Compiles each module once for all test files of a worker. Jest would compile about a thousand modules again for
 * each file. Each test file still evaluates them in its own sandbox.
 */
module.exports = class CompileOnce extends Runtime {
  constructor(config, environment, ...rest) {
    super(config, environment, ...rest);
    resolveOnce(this.executor.resolution);
    const transform = this.transformCache.transform.bind(this.transformCache);
    this.transformCache.transform = (file, options) => {
      if (!file.includes("/node_modules/")) return transform(file, options);
      if (!installed.has(file)) installed.set(file, transform(file, options));
      return installed.get(file);
    };

    const start = `(function (${this.executor.injectedModuleParameters.join()}) {\n`;
    this.executor.compile = (source, filename) => {
      if (scripts.get(filename)?.source !== source) {
        const code = `${start}${source.replace(/^#!/, "//")}\n})`;
        scripts.set(filename, { source, script: new Script(code, { filename, lineOffset: -1 }) });
      }
      const context = environment.getVmContext();
      return context && scripts.get(filename).script.runInContext(context);
    };
  }

  requireModuleOrMock(from, name) {
    return name === sharedModule
      ? createRequire(from)(name)
      : super.requireModuleOrMock(from, name);
  }
};
