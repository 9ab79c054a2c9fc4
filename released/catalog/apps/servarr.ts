export * from "../../../catalog/apps/servarr";
