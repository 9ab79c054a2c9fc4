export * from "../../../catalog/apps/nut";
