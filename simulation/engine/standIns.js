"use strict";
/*
 * Node loads this file first in the processes of both runs of `hybrid preview --base`. It changes the requests of the
 * program to the engine, so that the engine needs only the simulated plugins. Any other resource is registered as a
 * component with the same type and inputs. The policy pack still gets it, and its outputs are unknown.
 */
const { appendFileSync, existsSync, realpathSync } = require("node:fs");
const { createRequire } = require("node:module");

const runner = process.argv[1] ?? "";
const simulated = new Set(process.env.HYBRID_SIMULATED_PACKAGES?.split(","));

/** The engine accepts the type of a provider only for a resource with a plugin. */
const providerStandIn = "unsimulated:providers:";

/** @param {string} token of a resource, a provider or a function */
const packageOf = (token) => token.replace(/^pulumi:providers:/, "").split(":")[0];

/** Whether a plugin can look something up. The simulated plugin of Kubernetes has no cluster. */
const canLookUp = (token) => simulated.has(packageOf(token)) && packageOf(token) !== "kubernetes";

/** Writes `notCompared` of a `RunFact`. */
function reportNotCompared(type, name, what) {
  const fact = JSON.stringify({ notCompared: { type, name, what } });
  if (process.env.HYBRID_FACTS_FILE) appendFileSync(process.env.HYBRID_FACTS_FILE, `${fact}\n`);
}

/** The simulated plugin reads no file of a chart. */
function hasOwnChart(request) {
  if (request.getType() !== "kubernetes:helm.sh/v3:Release") return false;
  const inputs = request.getObject().getFieldsMap();
  const chart = inputs.get("chart")?.getStringValue() ?? "";
  const hasRepository = inputs.get("repositoryOpts")?.getStructValue()?.getFieldsMap().has("repo");
  return !hasRepository && !chart.startsWith("./.tools/") && existsSync(chart);
}

function makeStandIn(request) {
  reportNotCompared(request.getType(), request.getName(), "resource");
  request
    .setType(request.getType().replace(/^pulumi:providers:/, providerStandIn))
    .setCustom(false)
    .setRemote(false)
    .setProvider("")
    .setVersion("")
    .setPackageref("")
    .setPlugindownloadurl("")
    .clearAdditionalsecretoutputsList()
    .clearHooks();
}

function interceptRequests(sdk) {
  const { prototype: monitor } = sdk("./proto/resource_grpc_pb").ResourceMonitorClient;
  const messages = { ...sdk("./proto/provider_pb"), ...sdk("./proto/resource_pb") };
  const { Struct } = sdk("google-protobuf/google/protobuf/struct_pb");
  const { registerResource, readResource, invoke } = monitor;

  monitor.registerResource = function (request, reply) {
    const [type, name] = [request.getType(), request.getName()];
    const needsPlugin = request.getCustom() || request.getRemote();
    if (needsPlugin && !simulated.has(packageOf(type))) makeStandIn(request);
    else if (request.getRemote() || hasOwnChart(request)) reportNotCompared(type, name, "objects");
    if (request.getProvider().includes(providerStandIn)) request.setProvider("");
    const providers = request.getProvidersMap();
    for (const [key] of providers.getEntryList()) if (!simulated.has(key)) providers.del(key);
    // The simulated vendors have no object to import.
    return registerResource.call(this, request.setImportid(""), reply);
  };

  monitor.readResource = function (request, reply) {
    if (canLookUp(request.getType())) return readResource.call(this, request, reply);
    const standIn = new messages.RegisterResourceRequest()
      .setType(request.getType())
      .setName(request.getName())
      .setParent(request.getParent())
      .setObject(new Struct());
    makeStandIn(standIn);
    return registerResource.call(this, standIn, (error, response) => {
      const read = new messages.ReadResourceResponse().setProperties(new Struct());
      reply(error, read.setUrn(response?.getUrn() ?? ""));
    });
  };

  monitor.invoke = function (request, reply) {
    const token = request.getTok();
    if (packageOf(token) === "pulumi" || canLookUp(token)) return invoke.call(this, request, reply);
    reportNotCompared(token, "", "resource");
    // The engine gives the same answer for a provider whose configuration is unknown.
    const response = new (messages.ResourceInvokeResponse ?? messages.InvokeResponse)();
    response.setUnknown?.(true);
    return reply(null, response.setReturn(new Struct()));
  };

  // Only the components of other providers have methods.
  monitor.call = (_request, reply) =>
    reply(null, new messages.CallResponse().setReturn(new Struct()));
}

/** Whether this process runs the Pulumi program. Its own children inherit the preload. */
const isProgram = /\/@pulumi\/pulumi\/cmd\/run(\/index(\.js)?)?$/.test(runner);

/** Loads a module as the SDK of the program does. */
const sdk = (name) =>
  createRequire(realpathSync(runner.replace(/\/cmd\/run.*$/, "/index.js")))(name);

if (isProgram) interceptRequests(sdk);

module.exports = { isProgram, sdk };
