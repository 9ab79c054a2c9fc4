export * from "../../../config/planning/homeAccess";
