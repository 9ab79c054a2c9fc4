"use strict";
const vm = require("node:vm");
const { TestEnvironment } = require("jest-environment-node");

/**
 * Jest's environment with an ordinary global object. In Jest's own, each use of a name such as `Map` passes
 * through an interceptor and a proxy, which V8 cannot optimize.
 */
module.exports = class OrdinaryGlobals extends TestEnvironment {
  constructor(...args) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    try {
      super(...args);
    } finally {
      vm.createContext = createContext;
    }
  }
};
