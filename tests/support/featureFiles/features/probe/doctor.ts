import { type Check, ok } from "../../../../../cli/doctor/check";

export default [
  { name: "probe", run: ({ stack }) => Promise.resolve([ok(stack, "is probed")]) },
] satisfies readonly Check[];
