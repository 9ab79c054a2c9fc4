export * from "../../catalog/apps";
