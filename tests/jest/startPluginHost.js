"use strict";
const { fork } = require("node:child_process");
const { once } = require("node:events");

/** Starts tests/support/pluginHost.ts for one run of Jest. */
module.exports = async () => {
  const host = fork(require.resolve("../../start.js"), ["tests/support/pluginHost.ts"], {
    execArgv: [],
  });
  const ended = once(host, "exit");
  const [ports] = await Promise.race([once(host, "message"), ended]);
  if (host.exitCode !== null)
    throw new Error("tests/support/pluginHost.ts has ended. Fix: see above");
  [process.env.TEST_PLUGIN_HOST, process.env.TEST_TRANSIT_PORT] = ports;
  globalThis.stopPluginHost = () => {
    host.kill();
    return ended;
  };
};
