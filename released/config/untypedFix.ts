export * from "../../config/problems/untypedFix";
