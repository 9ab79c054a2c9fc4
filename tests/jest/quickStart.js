/*
 * Pulumi records a stack trace for each promise, and Jest maps every frame to its source. This would take most
 * of the time of a test that runs the program.
 */
jest.mock("@pulumi/pulumi/runtime/debuggable", () => ({
  ...jest.requireActual("@pulumi/pulumi/runtime/debuggable"),
  debuggablePromise: (promise) => promise,
}));

// It also records one for each resource and invoke. Only the engine reads them.
jest.mock("@pulumi/pulumi/runtime/stackTrace", () => ({
  ...jest.requireActual("@pulumi/pulumi/runtime/stackTrace"),
  getStackTrace: () => [],
}));

// No test serializes functions. These modules would load the TypeScript compiler and npm for each test file.
jest.mock("@pulumi/pulumi/runtime/closure/serializeClosure", () => ({}));
jest.mock("@pulumi/pulumi/runtime/closure/codePaths", () => ({}));

// Nothing uses the Automation API, which has the most dependencies of the SDK.
jest.mock("@pulumi/pulumi/automation", () => ({}));
