export * from "../../../catalog/apps/paperless";
