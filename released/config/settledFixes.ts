export * from "../../config/settledFixes";
