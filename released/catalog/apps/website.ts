export * from "../../../catalog/apps/website";
