export * from "../../config/expectedValue";
