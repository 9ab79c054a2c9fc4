export * from "../../config/problems/settledFixes";
