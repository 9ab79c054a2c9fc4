"use strict";
const { resolveOrReleased } = require("../../tools/loader/released.js");

module.exports = (name, options) =>
  resolveOrReleased(name, options.basedir, (one) => options.defaultResolver(one, options));
