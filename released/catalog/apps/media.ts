export * from "../../../catalog/apps/media";
