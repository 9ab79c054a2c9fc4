"use strict";
/*
 * Node loads this file first in the processes that deploy the base of `hybrid preview --base`. The engine stores the
 * result of that run, but the program must have no effect. This prevents accidents, and is no sandbox for hostile code.
 */
const childProcess = require("node:child_process");
const dgram = require("node:dgram");
const dns = require("node:dns");
const { syncBuiltinESMExports } = require("node:module");
const net = require("node:net");
const path = require("node:path");
const { isProgram, sdk } = require("./standIns.js");

const refusal = (action) => new Error(`the base of a preview may not ${action}`);

/** The engine calls a hook by its token. An empty answer means success. */
function skipHooks() {
  const { prototype: monitor } = sdk("./proto/resource_grpc_pb").ResourceMonitorClient;
  const { CallbacksService } = sdk("./proto/callback_grpc_pb");
  const { CallbackInvokeResponse } = sdk("./proto/callback_pb");
  const tokens = new Set();
  for (const method of ["registerResourceHook", "registerErrorHook"]) {
    const register = monitor[method];
    monitor[method] = function (request, reply) {
      tokens.add(request.getCallback().getToken());
      return register.call(this, request, reply);
    };
  }
  const { prototype: server } = sdk("@grpc/grpc-js").Server;
  const { addService } = server;
  server.addService = function (service, methods) {
    const invoke = (call, reply) =>
      tokens.has(call.request.getToken())
        ? reply(null, new CallbackInvokeResponse())
        : methods.invoke(call, reply);
    return addService.call(this, service, service === CallbacksService ? { invoke } : methods);
  };
}

const unknownValue = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";

/** @param value a `Value` of protobuf */
function markUnknown(value) {
  if (value.getStringValue() === unknownValue) value.setStringValue(`stored:${unknownValue}`);
  value.getStructValue()?.getFieldsMap().forEach(markUnknown);
  value.getListValue()?.getValuesList().forEach(markUnknown);
}

/**
 * An update drops an unknown input, so the preview would report it as new. `Lifecycle.changes` reads the mark. The
 * other plugins check the types of their inputs, and would reject it.
 */
function storeUnknownInputs() {
  const { prototype: monitor } = sdk("./proto/resource_grpc_pb").ResourceMonitorClient;
  const { registerResource } = monitor;
  monitor.registerResource = function (request, reply) {
    if (request.getCustom() && request.getType().startsWith("kubernetes:"))
      request.getObject().getFieldsMap().forEach(markUnknown);
    return registerResource.call(this, request, reply);
  };
}

/** The program reaches only the engine, and its own server for the engine's callbacks. */
function refuseConnections() {
  const argument = (name) => process.argv[process.argv.indexOf(name) + 1];
  const allowed = new Set([argument("--monitor"), argument("--engine")]);
  const { listen } = net.Server.prototype;
  net.Server.prototype.listen = function (...args) {
    this.prependOnceListener("listening", () => allowed.add(`127.0.0.1:${this.address().port}`));
    return listen.apply(this, args);
  };
  const { connect } = net.Socket.prototype;
  net.Socket.prototype.connect = function (...args) {
    const [first, second] = args.flat();
    const { host, port, path: file } = typeof first === "object" ? first : { port: first };
    const target = file ?? `${host ?? (typeof second === "string" ? second : "localhost")}:${port}`;
    if (allowed.has(target)) return connect.apply(this, args);
    process.nextTick(() => this.destroy(refusal(`connect to ${target}`)));
    return this;
  };
  dgram.Socket.prototype.bind = () => {
    throw refusal("send UDP packets");
  };
  for (const owner of [
    dns,
    dns.promises,
    dns.Resolver.prototype,
    dns.promises.Resolver.prototype,
  ]) {
    for (const name of Object.keys(owner).filter((key) => /^(lookup|resolve|reverse)/.test(key))) {
      const ask = owner[name];
      owner[name] = function (host, ...rest) {
        if (name === "lookup" && net.isIP(host) !== 0) return ask.call(this, host, ...rest);
        throw refusal(`resolve ${host}`);
      };
    }
  }
}

/** Another program could connect. The components ask `pulumi` for the state, which is the temporary one. */
function refusePrograms() {
  for (const name of Object.keys(childProcess).filter((key) => /^(exec|spawn|fork)/.test(key))) {
    const start = childProcess[name];
    childProcess[name] = (program, args, ...rest) => {
      if (program === "pulumi" && args?.[0] === "stack" && args[1] === "export")
        return start(program, args, ...rest);
      throw refusal(`start ${path.basename(String(program).split(" ")[0])}`);
    };
  }
}

/** Whether this process runs the program without the engine, to get its settings. */
const asksForSettings = process.argv[2]?.endsWith("/runProgram.ts") === true;

if (isProgram) {
  // Code that acts only outside a preview does not run, and no `apply` gets the output of a stand-in.
  process.argv.splice(2, 0, "--dry-run");
  skipHooks();
  storeUnknownInputs();
}
if (isProgram || asksForSettings) {
  refuseConnections();
  refusePrograms();
  syncBuiltinESMExports();
}
// A second copy of the SDK, or a transform, has bypassed the stand-ins.
if (process.argv[1]?.includes("/cmd/dynamic-provider")) throw refusal("start a dynamic provider");
