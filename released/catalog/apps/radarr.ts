export * from "../../../catalog/apps/radarr";
