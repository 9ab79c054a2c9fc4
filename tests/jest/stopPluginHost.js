"use strict";

/** Waits for its end, so that its processor time counts as that of the tests. */
module.exports = () => globalThis.stopPluginHost();
