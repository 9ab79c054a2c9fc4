export * from "../../../catalog/apps/attic";
