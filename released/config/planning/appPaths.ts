export * from "../../../config/planning/appPaths";
