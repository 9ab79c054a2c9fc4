export * from "../../config/problems/printedFix";
export { withStack } from "../../config/problems/untypedFix";
