export * from "../../../catalog/apps/modelApi";
