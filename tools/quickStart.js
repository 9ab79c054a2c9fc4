"use strict";
/* Shortens the start of processes that use Pulumi's SDK. Their results do not change. */
const Module = require("node:module");

// The SDK records a stack trace for each promise, and looks up every frame in source maps. Our sources have
// none, and the lookups take a third of the program's time.
Error.prepareStackTrace = undefined;

/** Large modules that the SDK rarely uses, by the directory that requires them. They load on their first use. */
const deferred = new Map([
  ["@npmcli/arborist", "/pulumi/runtime/closure"],
  ["../../typescript-shim", "/pulumi/runtime/closure"],
  ["./automation", "/@pulumi/pulumi"],
]);

/** The SDK prints the stack traces of promises only with PULUMI_DEBUG_PROMISE_LEAKS. */
function skipStackTraces(sdk) {
  const { debuggablePromise } = sdk;
  if (sdk.debugPromiseLeaks || debuggablePromise?.name !== "debuggablePromise") return;
  sdk.debuggablePromise = function withoutStackTrace(promise, context) {
    const limit = Error.stackTraceLimit;
    Error.stackTraceLimit = 0;
    try {
      return debuggablePromise(promise, context);
    } finally {
      Error.stackTraceLimit = limit;
    }
  };
}

const load = Module.prototype.require;
Module.prototype.require = function (name) {
  if (deferred.has(name) && this.path.endsWith(deferred.get(name))) {
    return new Proxy({}, { get: (_, key) => key === "__esModule" || load.call(this, name)[key] });
  }
  const loaded = load.call(this, name);
  if (name === "./debuggable") skipStackTraces(loaded);
  return loaded;
};

// The engine kills the policy pack, so Node cannot write its compile cache at the exit.
setTimeout(() => Module.flushCompileCache?.()).unref();
