export * from "../../catalog/registry";
