export * from "../../config/printedFix";
export { withStack } from "../../config/untypedFix";
