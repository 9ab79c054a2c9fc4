export * from "../../../catalog/apps/seerr";
