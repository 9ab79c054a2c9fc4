export * from "../../config/problems/expectedValue";
