export * from "../../../catalog/apps/sonarr";
