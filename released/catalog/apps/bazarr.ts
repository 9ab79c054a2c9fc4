export * from "../../../catalog/apps/bazarr";
