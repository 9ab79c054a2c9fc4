"use strict";

/** Whether the installed SDK of Pulumi is the one of our tests. Shortcuts patch its internals, so they are off with any other. */
function isTestedSdk() {
  try {
    const tested = require("../../package.json").devDependencies["@pulumi/pulumi"];
    return require("@pulumi/pulumi/package.json").version === tested;
  } catch {
    // It is not installed, or it hides its manifest.
    return false;
  }
}

module.exports = { isTestedSdk };
