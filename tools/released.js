"use strict";
const path = require("node:path");

const aboveSources = /^.*\/(?=(catalog|components|config)\/)/;

/** Resolves a module name. If a path has no source, it tries released/, as `rootDirs` of tsconfig.json does. */
function resolveOrReleased(name, directory, resolve) {
  try {
    return resolve(name);
  } catch (error) {
    if (!/^[./]/.test(name)) throw error;
    try {
      return resolve(path.resolve(directory, name).replace(aboveSources, "$&released/"));
    } catch {
      throw error;
    }
  }
}

module.exports = { resolveOrReleased };
