"use strict";
const { setFlagsFromString } = require("node:v8");
const { Script } = require("node:vm");
const { default: Runtime } = require("jest-runtime");

// Bytecode serves the next test file too. Optimized code does not, so V8's slowest compiler costs more than it saves.
setFlagsFromString("--no-flush-bytecode --no-turbofan");

/** The compiled modules of this worker, by file. A script has no state: each run of it creates new functions. */
const scripts = new Map();
/** The code of installed packages, by file. Other files can change in watch mode. */
const installed = new Map();

/**
 * Compiles each module once for all test files of a worker. Jest would compile about a thousand modules again for
 * each file. Each test file still evaluates them in its own sandbox.
 */
module.exports = class CompileOnce extends Runtime {
  constructor(config, environment, ...rest) {
    super(config, environment, ...rest);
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
};
