/** Packages that have only ES modules. Jest must transform them. */
const modules = "age-encryption|commander|@noble|@scure";

/** Jest's sandbox looks up global names slowly. Modules get these as arguments. */
const frequentGlobals =
  "Array JSON Math Number Object Proxy Reflect String Uint8Array parseInt".split(" ");

/** Class fields behave as in tsconfig.json and tools/typescript.js. */
const typescript = {
  target: "es2023",
  parser: { syntax: "typescript" },
  transform: { useDefineForClassFields: false },
};

/** A jest project: one layer of the test pyramid. */
const layer = (name, testMatch, extra = {}) => ({
  displayName: name,
  testMatch,
  testEnvironment: "node",
  sandboxInjectedGlobals: frequentGlobals,
  setupFiles: ["<rootDir>/tests/quickStart.js"],
  transform: {
    "^.+\\.ts$": ["@swc/jest", { jsc: typescript }],
    [`/node_modules/(${modules})/.+\\.js$`]: ["@swc/jest", { jsc: { target: "es2023" } }],
  },
  transformIgnorePatterns: [`/node_modules/(?!(${modules})/)`],
  modulePathIgnorePatterns: [
    "<rootDir>/bin/",
    "<rootDir>/.lab/",
    "<rootDir>/.tools/",
    "<rootDir>/dist/",
    "<rootDir>/lib/",
  ],
  ...extra,
});

/** The tests of a project that are in the folders of features. */
const ofFeatures = (project) => `<rootDir>/features/*/tests/${project}/*.test.ts`;

module.exports = {
  // Tests often wait for daemons, so four workers are needed to use two cores.
  maxWorkers: 4,
  testSequencer: "<rootDir>/tests/slowestFirst.js",
  // Long enough for a busy machine: it only stops tests that hang.
  testTimeout: 60 * 60_000,
  projects: [
    // `make test`
    layer("unit", [
      "<rootDir>/tests/{catalog,cli,components,config,features,sdks,tools}/**/*.test.ts",
      "<rootDir>/features/*/tests/*.test.ts",
    ]),
    layer("policy", ["<rootDir>/tests/policies/**/*.test.ts"]),
    layer("engine", ["<rootDir>/tests/engine/**/*.test.ts", ofFeatures("engine")]),
    // `make test-lab`
    layer("simulation", ["<rootDir>/tests/simulation/**/*.test.ts"]),
    layer("lab", ["<rootDir>/lab/tests/**/*.test.ts", ofFeatures("lab")], {
      testPathIgnorePatterns: ["<rootDir>/lab/tests/(clusters|mesh|services)/"],
    }),
    layer("mesh", ["<rootDir>/lab/tests/mesh/**/*.test.ts"]),
    layer("drills", ["<rootDir>/lab/tests/services/**/*.test.ts"]),
    // `make test-clusters`
    layer("clusters", ["<rootDir>/lab/tests/clusters/*.test.ts", ofFeatures("clusters")]),
  ],
};
