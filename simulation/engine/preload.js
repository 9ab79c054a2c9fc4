"use strict";
/*
 * Node loads this file first in every process of an offline engine. It leaves out what Pulumi's runners prepare
 * before the program starts, and what an offline run does not use. Runs against real accounts do not load it.
 */
const { existsSync, readFileSync } = require("node:fs");
const Module = require("node:module");
const { isTestedSdk } = require("../../tools/loader/testedSdk.js");

const runners = "/@pulumi/pulumi/cmd/";

/** The runner ignores this option of a policy pack, and loads the compiler anyway. */
const disablesTypeScript = (manifest = "PulumiPolicy.yaml") =>
  existsSync(manifest) && /^[^#\n]*\btypescript: false\b/m.test(readFileSync(manifest, "utf8"));

function shortenRunner() {
  // The process ends before V8's slowest compiler has saved the time that it takes.
  require("node:v8").setFlagsFromString("--no-turbofan");
  const isTraced = process.argv.includes("--tracing");

  const load = Module.prototype.require;
  Module.prototype.require = function (name) {
    const file = this.filename?.split(runners)[1];
    if (file === undefined) return load.call(this, name);
    // Our sources have no source maps.
    if (name === "source-map-support/register") return {};
    if (file === "run/tracing.js" && /^@opentelemetry\/(?!api$)/.test(name) && !isTraced) return {};
    const loaded = load.call(this, name);
    // An attached debugger slows all code. The SDK needs it this early only to locate functions that it
    // cannot serialize, and our program serializes none.
    if (name.endsWith("/v8Hooks") && !existsSync("custom/index.ts"))
      return { ...loaded, isInitializedAsync: async () => undefined };
    if (file === "run-policy-pack/index.js" && name === "./run" && disablesTypeScript()) {
      return { ...loaded, run: (options) => loaded.run({ ...options, typeScript: false }) };
    }
    return loaded;
  };
}

if (process.argv[1]?.includes(runners) && isTestedSdk()) shortenRunner();
require("../../tools/loader/compileCache.js");
