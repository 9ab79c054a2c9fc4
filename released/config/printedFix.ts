export * from "../../config/printedFix";
