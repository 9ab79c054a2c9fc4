export * from "../../catalog/chart";
