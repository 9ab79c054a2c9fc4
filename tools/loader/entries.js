"use strict";
const manifest = require("../../package.json");

/** `./lib/api.js` is compiled from `./api.ts`. A file outside of lib/ is its own source. */
const sourceOf = (target) =>
  (target.require ?? target.default ?? target).replace(/^\.\/lib\/(.+)\.js$/, "./$1.ts");

/** The source of each name that an owner can import, from `exports` of package.json: `{ hybrid: "./api.ts", … }`. */
const entries = Object.fromEntries(
  Object.entries(manifest.exports).map(([entry, target]) => [
    manifest.name + entry.slice(1),
    sourceOf(target),
  ]),
);

module.exports = { entries };
