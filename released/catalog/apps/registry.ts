export * from "../../../catalog/apps/registry";
