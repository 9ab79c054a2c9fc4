"use strict";
// The policy pack with the made-up features of this folder.
require("../../../tools/loader/typescript.js");
const { features } = require("./features/index.ts");
require("../../../policies/pack.ts").servePack(features, __dirname);
