export * from "../../catalog/tools";
