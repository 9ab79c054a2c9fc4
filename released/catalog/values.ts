export * from "../../catalog/values";
