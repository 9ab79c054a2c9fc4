"use strict";
const { existsSync } = require("node:fs");
const path = require("node:path");

/** The place of a path's alias, in the nearest folder above it that has released/. */
function aliasOf(file, folder = path.dirname(file)) {
  const released = path.join(folder, "released");
  if (existsSync(released)) return path.join(released, path.relative(folder, file));
  const parent = path.dirname(folder);
  return parent === folder ? file : aliasOf(file, parent);
}

/** Resolves a module name. If a path has no source, it tries released/, as `rootDirs` of tsconfig.json does. */
function resolveOrReleased(name, directory, resolve) {
  try {
    return resolve(name);
  } catch (error) {
    if (!/^[./]/.test(name)) throw error;
    try {
      return resolve(aliasOf(path.resolve(directory, name)));
    } catch {
      throw error;
    }
  }
}

module.exports = { resolveOrReleased };
