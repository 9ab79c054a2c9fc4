"use strict";
/* Shortens the runs of processes that use Pulumi's SDK. Their results do not change. */
const Module = require("node:module");
const { isTestedSdk } = require("./testedSdk.js");

/** Large modules that the SDK rarely uses, by the directory that requires them. They load on their first use. */
const deferred = new Map([
  ["../../typescript-shim", "/pulumi/runtime/closure"],
  ["./automation", "/@pulumi/pulumi"],
]);

/** The SDK prints the stack traces of promises only with PULUMI_DEBUG_PROMISE_LEAKS. */
function skipStackTraces(sdk) {
  const { debuggablePromise } = sdk;
  if (debuggablePromise?.name !== "debuggablePromise") return;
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

/** What the SDK reports of each resource, and of each type that a package has. */
const routine =
  /^(Registering resource:|RegisterResource(Outputs)? RPC (prepared|finished):|registering )/;
const debugSeverity = 0;

/** Each debug message is a request to the engine, and the SDK sends three for each resource. The owner's own messages stay. */
function skipRoutineMessages({ EngineClient: { prototype } }) {
  const { log } = prototype;
  if (log.name === "withoutRoutine") return;
  prototype.log = function withoutRoutine(request, ...rest) {
    const isRoutine = request.getSeverity() === debugSeverity && routine.test(request.getMessage());
    return isRoutine ? rest.at(-1)(null) : log.call(this, request, ...rest);
  };
}

function shortenSdk() {
  // The SDK records a stack trace for each promise, and looks up every frame in source maps. Our sources have
  // none, and the lookups take a third of the program's time.
  Error.prepareStackTrace = undefined;

  const load = Module.prototype.require;
  Module.prototype.require = function (name) {
    if (deferred.has(name) && this.path.endsWith(deferred.get(name))) {
      return new Proxy({}, { get: (_, key) => key === "__esModule" || load.call(this, name)[key] });
    }
    const loaded = load.call(this, name);
    // PULUMI_DEBUG_PROMISE_LEAKS restores all diagnostics of the SDK.
    if (name === "./debuggable" && !loaded.debugPromiseLeaks) {
      skipStackTraces(loaded);
      skipRoutineMessages(load.call(this, "../proto/engine_grpc_pb"));
    }
    return loaded;
  };
}

if (isTestedSdk()) shortenSdk();

// The engine kills the policy pack, so Node cannot write its compile cache at the exit.
setTimeout(() => Module.flushCompileCache?.()).unref();
