// The program checks that this chart is installed. Against mocks, nothing reads it. `make test` keeps the check.
jest.mock("../../../config/run/gatewayApiChart", () => ({
  gatewayApiChart: () => "./.tools/charts/gateway-api-crds",
}));
