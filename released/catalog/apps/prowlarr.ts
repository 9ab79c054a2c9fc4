export * from "../../../catalog/apps/prowlarr";
