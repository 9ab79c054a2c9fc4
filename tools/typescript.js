"use strict";
// bin/tools/planGuard/main.js requires this path, if make of an earlier release has written it.
module.exports = require("./loader/typescript.js");
