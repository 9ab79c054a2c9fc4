export * from "../../../catalog/apps/inventree";
