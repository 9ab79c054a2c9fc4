export * from "../../../catalog/apps/entries";
