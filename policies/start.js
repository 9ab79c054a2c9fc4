"use strict";
// Starts the policy pack.
const { moduleOf } = require("../tools/loader/typescript.js");
require(moduleOf(`${__dirname}/index.ts`));
