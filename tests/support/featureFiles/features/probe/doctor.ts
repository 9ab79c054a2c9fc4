import { type Check, ok } from "../../../../../cli/health/checks/check";

export default [
  { name: "probe", run: ({ stack }) => Promise.resolve([ok(stack, "is probed")]) },
] satisfies readonly Check[];
