export * from "../../config/untypedFix";
