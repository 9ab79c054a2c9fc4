export * from "../../catalog/valuePaths";
