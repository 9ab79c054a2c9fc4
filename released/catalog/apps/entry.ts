export * from "../../../catalog/apps/entry";
