"use strict";
/* Enables Node's cache of compiled code. */
const Module = require("node:module");
const path = require("node:path");

// The runners of programs and of policy packs change a flag of V8 at different times. In a shared
// directory, they would invalidate each other's entries.
const runner = path.basename(path.dirname(process.argv[1] ?? ""));
const root = path.join(__dirname, "..", "..");
// The package writes beside itself, never into itself.
const isInstalled = path.basename(path.dirname(root)) === "node_modules";
const cache = path.join(root, isInstalled ? ".." : "node_modules", ".cache", "hybrid");
Module.enableCompileCache?.(path.join(cache, "code", runner));

module.exports = { cache };
