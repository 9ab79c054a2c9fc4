export * from "../../../config/planning/topology";
